#pragma once

// Repeats a failing run in a worker process, to tell the path of the value that its failure names.

#include <cstdint>
#include <string>

#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::sim {

// For `RunResult::value_path`. Empty, without a run, if the violation names no value. `fork` is as
// in `CampaignOptions`.
std::string path_of_failure(const WorldDescription& world, const Scenario& scenario,
                            std::uint64_t seed, const Violation& violation, bool fork);

}  // namespace piccolo::sim
