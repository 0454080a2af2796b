#include "run/damage_limit.hpp"

#include <algorithm>
#include <set>
#include <vector>

#include "faults/rules.hpp"
#include "faults/subjects.hpp"

namespace piccolo::sim {
namespace {

bool is_limited_damage(FaultKind kind, const WorldDescription& world, const FaultProfile& profile) {
  return world.faults.has(kind) && rules_of(kind).leaves_damage && profile.hosts_max == 0 &&
         profile.aim.targets.empty() && profile.of(kind).aim.targets.empty();
}

}  // namespace

bool is_spared_damage(FaultKind kind, const WorldDescription& world, const Scenario& scenario,
                      const SeedChoices& choices) {
  return !choices.allows_damage && is_limited_damage(kind, world, scenario.profile) &&
         scenario.faults == world.faults && scenario.profile.of(kind) == KindProfile();
}

void limit_damage(FaultPlan& plan, const FaultScene& scene, const WorldDescription& world,
                  const Scenario& scenario, const SeedChoices& choices) {
  const auto is_limited = [&](const Fault& fault) {
    return is_limited_damage(fault.kind, world, scenario.profile);
  };
  if (std::ranges::none_of(plan, is_limited)) return;
  std::set<std::uint32_t> damaged;
  FaultPlan kept;
  for (const Fault& fault : plan) {
    if (is_limited(fault)) {
      if (is_aimed(fault) || is_spared_damage(fault.kind, world, scenario, choices)) continue;
      const std::uint32_t host = host_of_subject(fault.subjects[0], fault, scene);
      if (2 * (damaged.size() + 1) < scene.node_hosts()) damaged.insert(host);
      if (!damaged.contains(host)) continue;
    }
    kept.push_back(fault);
  }
  plan.swap(kept);
}

}  // namespace piccolo::sim
