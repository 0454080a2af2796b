#pragma once

// Translates between the faults of a run and the preemptions of the simulated kernel.

#include <span>
#include <string>
#include <vector>

#include "piccolo/net_sim/detail/preemptions.hpp"
#include "piccolo/sim/run_observer.hpp"
#include "piccolo/sim/scenario.hpp"
#include "run/program_output.hpp"

namespace piccolo::sim {

// Call it before the programs start. `log` is null unless the run is printed or recorded.
void plan_preemptions(const World& world, const Scenario& scenario, const FaultPlan& listed,
                      const FaultScene& scene, std::span<const ProcessId> trusted,
                      RunObserver* log);
void turn_off_random_preemptions(Scenario& scenario) noexcept;
bool has_random_preemptions(const Scenario& scenario) noexcept;

// The rest is for a run that has ended.

// As lines of a fault list; none if there were too many.
std::vector<std::string> random_preemptions(const World& world, const FaultScene& scene);
// The listed ones, with their explanations.
std::vector<TimedLine> explain_preemptions(const World& world, const FaultScene& scene);
// The listed ones whose thread never got there.
std::vector<std::string> missed_preemptions(const World& world, const FaultScene& scene);

}  // namespace piccolo::sim
