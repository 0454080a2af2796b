#include "trace/follow/run_faults.hpp"

#include <algorithm>
#include <ranges>

#include "faults/rules.hpp"
#include "faults/subjects.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/net_sim/detail/outside_volumes.hpp"

namespace piccolo::sim {
namespace {

const RunFault* with_disk_change(RunFault* fault, std::string_view what) {
  if (fault != nullptr && fault->disk_changes++ == 0) fault->first_disk_change = what;
  return fault;
}

}  // namespace

void RunFaults::began(const Fault& fault, const FaultScene& scene, TimePoint until) {
  RunFault& added = faults_.emplace_back(faults_.size(), fault.kind,
                                         one_line(describe(fault, scene)), world_.now(), until);
  added.event = std::max<std::uint64_t>(world_.trace().count(), 1) - 1;
  for (const std::uint32_t subject : fault.subjects) {
    if (is_id(subject)) added.hosts.push_back(host_of_subject(subject, fault, scene));
  }
  added.watched = piccolo::detail::FaultEffects::of(world_).latest(fault.kind);
  const bool is_split = fault.kind == FaultKind::partition && fault.form == PartitionForm::split;
  added.is_of_link = added.hosts.size() == 2 && !is_split && fault.kind != FaultKind::swizzle;
}

void RunFaults::recorded(const TraceEvent& event) {
  constexpr std::uint64_t hup_begins = 2 * static_cast<std::uint64_t>(FaultKind::hup) + 1;
  if (event.kind != EventKind::fault || event.a != hup_begins) return;
  for (RunFault& fault : faults_ | std::views::reverse) {
    if (fault.connection != 0 || fault.watched->hung_up != event.subject) continue;
    fault.connection = event.subject;
    fault.until = event.at;
    return;
  }
}

RunFault* RunFaults::latest_on(HostId host, const std::function<bool(const RunFault&)>& is_wanted) {
  for (RunFault& fault : faults_ | std::views::reverse) {
    if (std::ranges::count(fault.hosts, host) > 0 && is_wanted(fault)) return &fault;
  }
  return nullptr;
}

// A stop, a recreation and an upgrade ask programs to stop, which takes time.
const RunFault* RunFaults::process_ended(ProcessId process, bool killed) {
  const TimePoint now = world_.now();
  const HostId host = world_.process_host(process);
  RunFault* const fault = latest_on(host, [&](const RunFault& each) {
    const bool asks_to_stop = each.kind == FaultKind::recreate || each.kind == FaultKind::upgrade ||
                              each.kind == FaultKind::stop;
    return asks_to_stop ? now <= each.until : killed && each.at == now;
  });
  if (fault == nullptr) return nullptr;
  fault->endings.push_back(
      {process, one_line(world_.process_name(process)), host, started_at_[process], now});
  return fault;
}

// Files outside the volumes go when the host returns.
const RunFault* RunFaults::disk_lost(ProcessId process, std::string_view what) {
  const bool is_at_end = what.ends_with(piccolo::detail::lost_outside_volumes);
  const auto is_now = [&](const RunFault& each) {
    if (!is_at_end) return each.at == world_.now();
    return each.until == world_.now() &&
           (each.kind == FaultKind::recreate || !each.endings.empty());
  };
  return with_disk_change(latest_on(world_.process_host(process), is_now), what);
}

const RunFault* RunFaults::disk_damaged(ProcessId process, std::string_view what) {
  const auto is_damage = [this](const RunFault& each) {
    return each.kind == FaultKind::damage && each.until >= world_.now();
  };
  return with_disk_change(latest_on(world_.process_host(process), is_damage), what);
}

const RunFault* RunFaults::latest(HostId host, FaultKind kind) const {
  for (const RunFault& fault : faults_ | std::views::reverse) {
    if (fault.kind == kind && std::ranges::count(fault.hosts, host) > 0) return &fault;
  }
  return nullptr;
}

bool RunFault::has_acted(TimePoint begin, TimePoint end, ConnectionId lost_from) const {
  const auto& effects = watched->effects;
  for (auto each =
           std::ranges::lower_bound(effects, begin, {}, &piccolo::detail::WatchedFault::Effect::at);
       each != effects.end() && each->at <= end; ++each) {
    if (lost_from == 0 || each->lost_from == lost_from) return true;
  }
  return false;
}

}  // namespace piccolo::sim
