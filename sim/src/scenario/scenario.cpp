#include "piccolo/sim/scenario.hpp"

#include <algorithm>
#include <utility>

#include "faults/rules.hpp"
#include "piccolo/core/random.hpp"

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
