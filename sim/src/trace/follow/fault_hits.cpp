#include "trace/follow/fault_hits.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "trace/follow/occurrences.hpp"

namespace piccolo::sim {
namespace {

bool names_its_way(const RunFault& fault, const LoggedStep& message) {
  const auto is_on_way = [&](HostId host) { return std::ranges::count(message.hosts, host) > 0; };
  return fault.is_of_link ? std::ranges::all_of(fault.hosts, is_on_way)
                          : fault.hosts.empty() || std::ranges::any_of(fault.hosts, is_on_way);
}

// The kinds that make a message or its receiver wait, or a call fail, and do not record which. Lost
// packets are recorded by their connection, so they are only among these for a datagram.
bool can_hinder(FaultKind kind, const LoggedStep& message) {
  using enum FaultKind;
  const bool drops_packets = kind == partition || kind == swizzle || kind == loss || kind == filter;
  return kind == delay || kind == hold || kind == throttle || kind == pause || kind == suspend ||
         kind == slow_disk || kind == disk_error || kind == full_disk || kind == read_error ||
         kind == no_descriptors || kind == names || (drops_packets && message.connection == 0);
}

// Whether it has reset the connection of the message, or has ended its sender or receiver.
bool has_cut_off(const RunFault& fault, const LoggedStep& message, TimePoint until) {
  if (fault.connection != 0) return fault.connection == message.connection && fault.until <= until;
  return std::ranges::any_of(fault.endings, [&](const RunFault::Ending& ending) {
    if (ending.at > until) return false;
    if (ending.process == message.process)
      return ending.started_at <= message.at && message.at <= ending.at;
    if (message.receiver)
      return ending.process == *message.receiver && ending.at >= message.opened_at;
    return message.hosts.size() == 2 && ending.host == message.hosts.back() &&
           std::max(ending.at, fault.until) >= message.at;
  });
}

// Shows what has dropped its packets up to `until`, and the first fault that has cut it off.
// Returns whether there is any.
bool add_direct_hits(StepLog& log, const LoggedStep& message, TimePoint until, StepRank rank) {
  bool is_hit = false;
  for (const RunFault& fault : log.faults.all()) {
    if (fault.at > until) break;
    if (has_cut_off(fault, message, until)) {
      log.hit(fault, rank);
      return true;
    }
    if (message.connection == 0 || !names_its_way(fault, message) ||
        !fault.has_acted(message.at, until, message.connection))
      continue;
    log.hit(fault, rank);
    is_hit = true;
  }
  return is_hit;
}

// `until`: when somebody stopped waiting for it, if anybody did.
void add_hits_of_failed(StepLog& log, const LoggedStep& message, std::optional<TimePoint> until,
                        StepRank rank) {
  const TimePoint end = until.value_or(TimePoint::max());
  if (add_direct_hits(log, message, message.connection == 0 ? until.value_or(message.at) : end,
                      rank <= StepRank::important ? StepRank::essential : rank))
    return;
  for (const RunFault& fault : log.faults.all()) {
    if (fault.at <= until.value_or(message.at) && can_hinder(fault.kind, message) &&
        names_its_way(fault, message) && fault.has_acted(message.at, end))
      log.hit(fault, std::max(rank, StepRank::important));
  }
}

// Shows the faults that were over before the message was read or answered, and had acted since it
// was sent.
void add_hits_of_late(StepLog& log, const LoggedStep& message) {
  const TimePoint end = message.settled_at.value_or(message.read_at.value_or(message.at));
  for (const RunFault& fault : log.faults.all()) {
    if (fault.until > end || !names_its_way(fault, message)) continue;
    const bool hinders = can_hinder(fault.kind, message);
    if ((hinders || message.connection != 0) &&
        fault.has_acted(message.at, end, hinders ? 0 : message.connection))
      log.hit(fault, std::max(message.rank, StepRank::useful));
  }
}

// Shows a name that led to the receiver when the sender connected.
void add_misdirection(StepLog& log, const LoggedStep& message) {
  if (message.is_from_server) return;
  const TimePoint at = message.connection == 0 ? message.at : message.opened_at;
  for (const RunFault& fault : log.faults.all()) {
    if (fault.kind == FaultKind::names && fault.is_of_link &&
        fault.hosts.back() == message.hosts.back() && at <= fault.until &&
        fault.has_acted(fault.at, at))
      log.hit(fault, message.rank);
  }
}

void add_hits_of_message(StepLog& log, const LoggedStep& message) {
  add_misdirection(log, message);
  if (message.has_failed()) {
    const LoggedStep& request = message.request != nullptr ? *message.request : message;
    add_hits_of_failed(log, message, request.settled_at, message.rank);
  } else {
    add_hits_of_late(log, message);
  }
  const LoggedStep* const previous = message.previous;
  if (previous == nullptr || previous->has_failed() || previous->is_from_server) return;
  if (previous->answer == nullptr && previous->settled_at) {
    add_hits_of_failed(log, *previous, previous->settled_at, message.rank);
  } else {
    add_direct_hits(log, *previous, message.at, std::max(message.rank, StepRank::important));
  }
}

bool carries_value(const LoggedStep& step) {
  return step.attempt > 0 || step.kind == PathStep::Kind::file;
}

// What a process did with the value from its start until a fault ended it.
struct ValueUse {
  bool has_received = false;
  bool has_shown = false;
  bool has_served = false;       // it has read a request with the value, or replied with it
  bool has_handed_over = false;  // a request with the value was answered
};

ValueUse use_of_value(const StepLog& log, const RunFault::Ending& ending) {
  const auto is_in_life = [&](TimePoint at) { return ending.started_at <= at && at <= ending.at; };
  ValueUse use;
  for (const LoggedStep& step : log.steps) {
    if (!carries_value(step)) continue;
    if (step.process == ending.process && is_in_life(step.at)) {
      use.has_shown = true;
      use.has_served |= step.is_from_server;
      use.has_handed_over |= step.is_answered() && !step.has_failed();
    } else if (step.receiver == ending.process && step.read_at && is_in_life(*step.read_at)) {
      use.has_received = true;
      use.has_served |= !step.is_from_server;
    }
  }
  return use;
}

// The step in which the host shows the value again, unless it has received it again before.
const LoggedStep* survival_after(const StepLog& log, const RunFault::Ending& ending) {
  for (const LoggedStep& step : log.steps) {
    if (!carries_value(step)) continue;
    if (step.hosts.back() == ending.host && step.read_at && *step.read_at > ending.at) break;
    if (step.hosts.front() == ending.host && step.at > ending.at) return &step;
  }
  return nullptr;
}

// Nobody can see what a process has kept in another form, so this never claims a loss.
void add_hit_of_ending(StepLog& log, const RunFault& fault, const RunFault::Ending& ending) {
  const ValueUse use = use_of_value(log, ending);
  if (!use.has_received && (!use.has_shown || use.has_handed_over)) return;
  StepLog::Hit& hit = log.hit(fault, StepRank::unrelated);
  if (hit.hosts_with_copy.contains(ending.host) || !use.has_served || use.has_handed_over) {
    log.hit(fault, StepRank::minor);
  } else if (const LoggedStep* const again = survival_after(log, ending)) {
    hit.remark = fmt::format("{} still has the value at {} s", ending.name,
                             format_seconds(again->at.time_since_epoch()));
  } else if (log.value.size() < binary_bytes_min) {
    log.hit(fault, StepRank::essential).remark = fmt::format(
        "{} had the value, which is too short to be found in binary files", ending.name);
  } else {
    log.hit(fault, StepRank::essential).remark =
        fmt::format("{} had the value, and was not seen to store it", ending.name);
  }
}

}  // namespace

void add_fault_hits(StepLog& log) {
  for (const LoggedStep& step : log.steps) {
    if (step.is_sent()) add_hits_of_message(log, step);
  }
  for (const RunFault& fault : log.faults.all()) {
    for (const RunFault::Ending& ending : fault.endings) add_hit_of_ending(log, fault, ending);
    const auto carrier = std::ranges::find(log.steps, fault.connection, &LoggedStep::connection);
    if (fault.connection != 0 && carrier != log.steps.end()) log.hit(fault, StepRank::unrelated);
  }
}

}  // namespace piccolo::sim
