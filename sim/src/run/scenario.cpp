#include "piccolo/sim/scenario.hpp"

#include <algorithm>
#include <utility>

#include "faults/fault_targets.hpp"
#include "faults/rules.hpp"
#include "run/simulation_impl.hpp"

namespace piccolo::sim {

bool draws_sizes(const Scenario& scenario) {
  const auto names_times = [](const KindProfile& profile) { return profile.from.count() > 0; };
  return !scenario.listed && scenario.links.empty() && scenario.broken.empty() &&
         std::ranges::none_of(scenario.profile.kinds, names_times);
}

Scenario settled(const WorldDescription& world, Scenario scenario, std::uint64_t seed) {
  const Random random = Random(seed).child("size");
  const bool drawn = draws_sizes(scenario);
  if (!scenario.config.empty()) scenario.parameters = Parameters();
  scenario.parameters.settle(drawn ? &random : nullptr);
  if (scenario.duration) return scenario;
  // Most bugs appear early, and short runs are faster. Some bugs need a long run.
  const bool is_short = drawn && random.stream("duration").chance(3, 4);
  scenario.duration = is_short ? world.duration / 2 : world.duration;
  return scenario;
}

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

namespace {

// `all` means all kinds that can have an effect in the world.
FaultSet usable(FaultSet kinds, bool storage) {
  if (kinds.by_name()) return kinds;
  if (!kinds.has(FaultKind::names)) kinds.remove(FaultKind::dead_address);
  if (storage) return kinds;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (rules_of(kind).usual == Usual::with_storage) kinds.remove(kind);
  }
  return kinds;
}

}  // namespace

FaultSet enabled_faults(const Scenario& scenario) {
  if (!scenario.listed) return usable(scenario.faults, scenario.storage);
  FaultSet kinds;
  for (const ListedFault& fault : *scenario.listed) {
    if (const auto kind = fault_kind_of(fault.line)) kinds.add(*kind);
  }
  return kinds;
}

FaultSet demanded_faults(const WorldDescription& world, const Scenario& scenario) {
  const FaultSet enabled = enabled_faults(scenario);
  const bool is_default = !scenario.listed && scenario.faults == world.faults;
  if (!is_default && enabled.by_name()) return enabled;
  FaultSet demanded;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    const auto& rate = scenario.profile.of(kind).rate;
    if (enabled.has(kind) && rate && rate->count > 0) demanded.add(kind);
  }
  return demanded;
}

}  // namespace piccolo::sim
