#include "run/skipped_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "faults/subjects.hpp"

namespace piccolo::sim {
namespace {

void add_count(Simulation& simulation, std::string name, std::uint64_t count) {
  simulation.counter(std::move(name), [count] { return count; });
}

bool is_target(const std::string& role, const FaultProfile& profile) {
  const auto names_it = [&role](const FaultAim& aim) {
    return std::ranges::count(aim.targets, role) > 0;
  };
  return names_it(profile.aim) || std::ranges::any_of(profile.kinds, names_it, &KindProfile::aim);
}

// Some programs only announce a leader after a failover, so a role that is merely declared may
// never be held.
void report_roles(Simulation::Impl& simulation) {
  const Scenario& scenario = simulation.scenario;
  for (std::size_t index = 0; index < simulation.cast.roles.size(); ++index) {
    const std::string& role = simulation.cast.roles[index].name;
    const FaultResolver::RoleCount count = simulation.resolver.count_of(index);
    add_count(simulation.face, fmt::format("faults hit the role `{}`", role), count.hit);
    if (!scenario.listed && !is_target(role, scenario.profile)) {
      // A run that has failed may have ended before anyone had the role.
      if (count.held > 0 || simulation.the_world->failure() || scenario.faults.empty() ||
          !scenario.profile.aim.targets.empty())
        continue;
      simulation.warn(
          fmt::format(
              "no fault found a running process with the role `{}`; check how the role is declared",
              role),
          true);
      continue;
    }
    if (count.sought == 0) continue;
    simulation.face.require_in_some_run(
        fmt::format("no running process had the role `{}` when a fault was aimed at it; check how "
                    "the role is declared",
                    role),
        [count] { return count.held > 0; });
  }
}

// Random faults differ in each seed, so reports only count them.
void report_random(Simulation::Impl& simulation, FaultPlan missed) {
  std::erase_if(missed, lies_in_wait);
  std::map<std::string, std::uint64_t> counts;
  for (const SkippedFault& each : simulation.resolver.skipped()) ++counts[each.why];
  if (!missed.empty()) counts["their probe did not come in time"] = missed.size();
  for (const auto& [why, count] : counts)
    add_count(simulation.face, "faults skipped, because " + why, count);
  if (!simulation.schedule) return;
  const std::set<std::string>& met = simulation.schedule->met_probes();
  std::set<std::string> probes = met;
  for (const Fault& fault : missed) probes.insert(fault.moment->name);
  for (const std::string& probe : probes) {
    const bool is_met = met.contains(probe);
    simulation.face.require_in_some_run(
        fmt::format("no fault began at the probe \"{}\"; check that a program reaches it", probe),
        [is_met] { return is_met; });
  }
}

void report_listed(Simulation::Impl& simulation, const FaultPlan& missed) {
  const auto warn = [&simulation](const Fault& fault, std::string_view why, bool only_if_always) {
    simulation.warn(fmt::format("`{}` did not begin, because {}; change it, or remove it",
                                describe(fault, simulation.scene()), why),
                    only_if_always);
  };
  for (const SkippedFault& each : simulation.resolver.skipped()) warn(each.fault, each.why, false);
  for (const Fault& fault : missed) warn(fault, "the step did not come in time", true);
}

}  // namespace

void report_skipped_faults(Simulation::Impl& simulation) {
  report_roles(simulation);
  FaultPlan missed;
  // After a failure, their steps might still have come.
  if (!simulation.world().failure() && simulation.schedule) missed = simulation.schedule->missed();
  if (simulation.scenario.listed) {
    report_listed(simulation, missed);
  } else {
    report_random(simulation, std::move(missed));
  }
}

}  // namespace piccolo::sim
