#pragma once

// A repro file as a regression test, as with `replay --as-test`.

#include <string>

#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::sim {

// Runs a scenario that has a `repro`. If that run passes, searches nearby runs for its failure.
// Returns an empty text if the test passes. Otherwise it says what has failed, or that the faults
// had no effect or the checks did not run. All runs happen in this process, so a crash ends it.
// Throws as `run_world` does.
std::string test_repro(const WorldDescription& world, const Scenario& scenario);

}  // namespace piccolo::sim
