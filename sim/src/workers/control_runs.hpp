#pragma once

// Runs a failing seed again with one thing changed, to tell the user what the failure depends on.
// Both functions do nothing for a run that passed, or that the change cannot concern.

#include <functional>

#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

// Runs the same world and seed in another scenario.
using Rerun = std::function<RunResult(const Scenario& scenario)>;

// Says so in the detail if the seed does not fail in this way on ext4 and XFS.
void note_posix_only(RunResult& run, const Scenario& scenario, const Rerun& rerun);

// Sets `is_wrong_setup` if the run failed a precondition, and fails it without faults, too.
void check_setup(RunResult& run, const WorldDescription& world, const Scenario& scenario,
                 const Rerun& rerun);

}  // namespace piccolo::sim
