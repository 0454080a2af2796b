// Checks a scenario by building its world.

#include "faults/fault_targets.hpp"
#include "piccolo/sim/scenario.hpp"
#include "run/simulation_impl.hpp"

namespace piccolo::sim {

std::optional<std::string> complaint_about(const WorldDescription& world,
                                           const Scenario& scenario) {
  constexpr std::uint64_t any_seed = 1;
  const std::uint64_t seed = scenario.repro ? scenario.repro->seed : any_seed;
  if (auto complaint = Simulation::Impl(world, scenario, seed, nullptr).build()) return complaint;
  if (scenario.listed || scenario.profile == FaultProfile()) return std::nullopt;
  // With the default sizes and names of the world. In a seed that lacks a target, nothing hits it.
  Scenario named = scenario;
  named.listed.emplace();
  Simulation::Impl simulation(world, named, seed, nullptr);
  if (simulation.build() || simulation.has_build_thrown) return std::nullopt;
  std::string complaint =
      complaint_about_aims(scenario.profile, enabled_faults(scenario), simulation.scene());
  if (complaint.empty()) return std::nullopt;
  return complaint;
}

}  // namespace piccolo::sim
