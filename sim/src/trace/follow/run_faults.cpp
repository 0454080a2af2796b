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
  const bool is_split = fault.kind == FaultKind::partition && fault.form == PartitionForm::split;
  added.is_of_link = added.hosts.size() == 2 && !is_split && fault.kind != FaultKind::swizzle;
}

// An effect is counted after the last event, or just before the event of the packet that it loses.
void RunFaults::recorded(const TraceEvent& event) {
  const bool is_loss = event.kind == EventKind::packet_lost;
  const Effect effect = is_loss ? Effect{event.at, event.subject} : Effect{last_event_at_};
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (world_.fault_counts()[kind].observed == counts_[kind].observed) continue;
    counts_[kind] = world_.fault_counts()[kind];
    if (effects_[index].empty() || effects_[index].back() != effect)
      effects_[index].push_back(effect);
  }
  last_event_at_ = event.at;
  constexpr std::uint64_t hup_begins = 2 * static_cast<std::uint64_t>(FaultKind::hup) + 1;
  if (event.kind != EventKind::fault || event.a != hup_begins) return;
  for (RunFault& fault : faults_ | std::views::reverse) {
    if (fault.kind != FaultKind::hup || fault.connection != 0 || fault.until < event.at) continue;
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

bool RunFaults::has_acted(const RunFault& fault, TimePoint from, TimePoint until,
                          ConnectionId connection) const {
  const bool never_ends =
      fault.kind == FaultKind::dead_flow || fault.kind == FaultKind::new_address;
  if (!never_ends) until = std::min(until, fault.until);
  const std::vector<Effect>& effects = effects_[static_cast<std::size_t>(fault.kind)];
  for (auto each = std::ranges::lower_bound(effects, std::max(from, fault.at), {}, &Effect::at);
       each != effects.end() && each->at <= until; ++each) {
    if (connection == 0 || each->connection == connection) return true;
  }
  return false;
}

}  // namespace piccolo::sim
