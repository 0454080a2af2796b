#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "piccolo/sim/run_observer.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

enum class Planning : std::uint8_t {
  first_draft,  // the plan with which the faults begin; the run stops before the first one
  final_plan,   // after the run has measured a failover, if its theme does that
};

// Random faults depend on what the run has done so far. This runs the seed until they are known,
// and returns their lines: none if the run fails before they can begin. Throws the exceptions of
// `run_world`.
std::vector<std::string> planned_faults(const WorldDescription& world, const Scenario& scenario,
                                        std::uint64_t seed, Planning until, RunObserver* watcher);

// For `RunResult::theme`.
std::string theme_name(const Scenario& scenario, std::uint64_t seed);

}  // namespace piccolo::sim
