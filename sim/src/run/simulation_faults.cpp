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
    if (std::ranges::count(policy.not_durable_nodes, name) > 0) cast.not_durable.push_back(node);
    if (std::ranges::count(policy.unstoppable_nodes, name) > 0) cast.unstoppable.push_back(node);
  }
}

// Half a reply gives messages that no pattern can tell from a wrong answer, even after a reset.
void Simulation::Impl::spare_tests(FaultPlan& plan) const {
  const auto is_of_test = [this](HostId host) { return facts.hosts_of_tests.contains(host); };
  for (Fault& each : plan) {
    if (each.kind != FaultKind::hup || each.form < HupForm::reset_inside ||
        !is_of_test(each.subjects[1]))
      continue;
    each.form = HupForm::reset_before;
    each.pick = 0;
  }
}

void Simulation::Impl::watch(const Fault& fault, TimePoint until) {
  using enum FaultKind;
  using Reach = piccolo::detail::WatchedFault::Reach;
  const bool stays = fault.kind == clock_step || fault.kind == dead_flow ||
                     (fault.kind == refuse && fault.form == RefuseForm::one);
  piccolo::detail::WatchedFault watched{fault.kind, the_world->now(),
                                        stays ? TimePoint::max() : until};
  for (const std::uint32_t subject : fault.subjects)
    watched.hosts.push_back(names_processes(fault) ? the_world->process_host(subject) : subject);
  if (watched.hosts.size() == 2 && has_value(fault, "{end}")) {
    watched.reach = has_value(fault, " -> ") ? Reach::one_way : Reach::both_ways;
  } else if (fault.kind == partition || fault.kind == swizzle) {
    watched.reach = Reach::links_of_hosts;
  }
  watched.is_of_syncs = fault.kind == disk_error && fault.form == DiskErrorForm::syncs;
  watched.keeps_all_effects = is_logging();
  piccolo::detail::FaultEffects::of(*the_world).watch(std::move(watched));
}

void Simulation::Impl::record(const Fault& fault, TimePoint until) {
  const auto watched = piccolo::detail::FaultEffects::of(*the_world).latest(fault.kind);
  begun_faults_.began(fault, watched, until);
  if (!policy.runs_programs()) return;
  const bool is_of_link = watched->hosts.size() == 2 && has_value(fault, "{end}");
  facts.faults.push_back({fault.kind, describe(fault, scene()), the_world->now(), until,
                          watched->hosts, is_of_link, is_of_all_links(fault), watched});
  if (names_processes(fault)) facts.faults.back().process = fault.subjects.front();
}

// To correct a drift takes a step, so it stays if steps are excluded, and in a C++ world.
void Simulation::Impl::note_clock_fault(const Fault& fault, bool has_ended) {
  constexpr std::int64_t million = 1'000'000;
  if (fault.kind == FaultKind::clock_step && !has_ended) {
    Duration& stepped = clock_errors_[fault.subjects.front()];
    stepped = saturating_add(TimePoint(stepped), fault.by).time_since_epoch();
  }
  if (fault.kind != FaultKind::clock_drift || !policy.runs_programs() ||
      (!scenario.listed && !scenario.faults.has(FaultKind::clock_step)))
    return;
  const Duration since_start = the_world->now().time_since_epoch() / million * fault.amount;
  clock_errors_[fault.subjects.front()] += has_ended ? since_start : -since_start;
}

void Simulation::Impl::set_clocks_right() {
  for (const auto& [host, error] : std::exchange(clock_errors_, {})) {
    piccolo::detail::FaultEffects::correct_clock(*the_world, host, error);
    if (!policy.runs_programs() && !is_logging()) continue;
    const std::string line =
        fmt::format("the wall clock of {} is set right", the_world->host_name(host));
    note(line);
    facts.faults.push_back(
        {FaultKind::clock_step, line, the_world->now(), the_world->now(), {host}});
  }
}

void Simulation::Impl::pause_faults(Duration time) {
  if (!schedule || phase >= RunPhase::recovery) return;
  const TimePoint now = the_world->now();
  note(fmt::format("a program has asked for {} without faults", format_duration(time)));
  schedule->pause_until(now + time);
  for (piccolo::detail::BegunFault& each : facts.faults) each.until = std::min(each.until, now);
}

void Simulation::Impl::fault_began(const Fault& fault, TimePoint until) {
  if (!policy.runs_programs() || !is_of_all_links(fault)) {
    depth.fault_began();
    families |= family_of(fault.kind, fault.form);
  }
  const bool has_programs = policy.runs_programs() || output.has_programs();
  if (has_programs || is_logging()) watch(fault, until);
  if (has_programs) record(fault, until);
  note_clock_fault(fault, false);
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
  note_clock_fault(fault, true);
}

void Simulation::Impl::fault_skipped(const SkippedFault& skipped) {
  if (!is_logging()) return;
  note(fmt::format("skipped `{}`, because {}", describe(skipped.fault, scene()), skipped.why));
}

}  // namespace piccolo::sim
