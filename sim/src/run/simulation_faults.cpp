// Whom the faults of a run spare, and what it records when one begins, ends or is skipped.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "faults/fault_targets.hpp"
#include "faults/network_faults.hpp"
#include "faults/subjects.hpp"
#include "run/simulation_impl.hpp"

namespace piccolo::sim {

void Simulation::Impl::cast_trusted_nodes() {
  for (const ProcessId node : std::span(processes).first(nodes)) {
    const std::string& name = the_world->process_name(node);
    if (std::ranges::count(policy.trusted_nodes, name) > 0) cast.trusted.push_back(node);
    if (std::ranges::count(policy.unstoppable_nodes, name) > 0) cast.unstoppable.push_back(node);
  }
}

void Simulation::Impl::record(const Fault& fault, TimePoint until) {
  const FaultScene known = scene();
  std::vector<HostId> named;
  named.reserve(fault.subjects.size());
  for (const std::uint32_t subject : fault.subjects)
    named.push_back(host_of_subject(subject, fault, known));
  const bool is_of_link = named.size() == 2 && has_value(fault, "{end}");
  facts.faults.push_back({fault.kind, describe(fault, known), the_world->now(), until,
                          std::move(named), is_of_link, is_of_all_links(fault),
                          the_world->fault_counts()[fault.kind].observed});
}

void Simulation::Impl::pause_faults(Duration time) {
  if (!schedule || phase >= RunPhase::recovery) return;
  const TimePoint now = the_world->now();
  note(fmt::format("a program has asked for {} without faults", format_duration(time)));
  schedule->pause_until(now + time);
  for (piccolo::detail::BegunFault& each : facts.faults) each.until = std::min(each.until, now);
}

void Simulation::Impl::fault_began(const Fault& fault, TimePoint until) {
  if (!policy.runs_programs() || !is_of_all_links(fault)) depth.fault_began();
  if (policy.runs_programs()) record(fault, until);
  if (policy.runs_programs() || output.has_programs())
    begun_faults_.began(fault, the_world->now(), until);
  if (fault.kind == FaultKind::pause)
    pauses.push_back({fault.subjects.front(), the_world->now(), until});
  if (fault.kind == FaultKind::suspend) {
    for (const ProcessId process : processes) {
      if (the_world->process_host(process) == fault.subjects.front())
        pauses.push_back({process, the_world->now(), until});
    }
  }
  if (fault.kind == FaultKind::upgrade && the_world->running(fault.subjects.front()))
    stopping.insert(fault.subjects.front());
  restarts.fault_began(fault, until);
  if (is_logging()) watcher->fault_began(fault, scene(), until);
}

void Simulation::Impl::fault_ended(const Fault& fault) {
  if (is_logging()) watcher->fault_ended(fault, scene());
  restarts.fault_ended(fault);
}

void Simulation::Impl::fault_skipped(const SkippedFault& skipped) {
  if (!is_logging()) return;
  note(fmt::format("skipped `{}`, because {}", describe(skipped.fault, scene()), skipped.why));
}

}  // namespace piccolo::sim
