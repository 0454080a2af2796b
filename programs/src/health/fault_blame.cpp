#include "fault_blame.hpp"

#include <algorithm>
#include <array>

namespace piccolo::programs {
namespace {

bool has_had_effect(const BegunFault& fault) {
  return fault.watched == nullptr || fault.watched->has_acted();
}

bool asks_to_stop(const BegunFault& fault) {
  using enum FaultKind;
  return fault.kind == stop || fault.kind == upgrade || fault.kind == recreate;
}

// These end a program, and so all its connections.
bool takes_down(const BegunFault& fault) {
  using enum FaultKind;
  return asks_to_stop(fault) || fault.kind == crash || fault.kind == power_loss ||
         fault.kind == new_address || (fault.kind == port_taken && fault.process) ||
         (fault.kind == torn_write && has_had_effect(fault));
}

// A server that has been asked to stop can still answer for a while.
bool has_broken(const BegunFault& fault, const Wait& wait) {
  if (fault.kind == FaultKind::hup || !breaks_connections(fault)) return false;
  if (!takes_down(fault) && !has_had_effect(fault)) return false;
  return wait.worked <= (asks_to_stop(fault) ? fault.until : fault.from) &&
         fault.from <= wait.until;
}

bool has_held_up(const BegunFault& fault, const Wait& wait) {
  using enum FaultKind;
  constexpr std::array slows{delay, throttle, loss, slow_disk};
  constexpr std::array blocks{hold, partition, swizzle, filter, pause, suspend};
  constexpr std::array of_connects{refuse, no_descriptors, port_taken};
  const auto is_among = [&fault](const auto& kinds) {
    return std::ranges::count(kinds, fault.kind) > 0;
  };
  const auto is_active = [&fault](TimePoint at) { return fault.from <= at && at <= fault.until; };
  if (wait.connection == 0 && takes_down(fault)) return is_active(wait.from);
  if (!has_had_effect(fault) && fault.kind != pause && fault.kind != suspend) return false;
  if (wait.connection == 0 && is_among(of_connects))
    return is_active(wait.from) || is_active(wait.until);
  if (!wait.is_answered)
    return (is_among(slows) || is_among(blocks)) && (is_active(wait.from) || is_active(wait.until));
  if (is_among(slows)) return is_active(wait.from);
  return is_among(blocks) && wait.from < fault.until && fault.until <= wait.until;
}

}  // namespace

bool breaks_connections(const BegunFault& fault) {
  using enum FaultKind;
  return takes_down(fault) || fault.kind == hup || fault.kind == dead_flow ||
         (fault.kind == filter && fault.until == fault.from);
}

std::optional<TimePoint> first_effect_of(const BegunFault& fault) {
  using enum FaultKind;
  constexpr std::array ends_programs{stop, crash, power_loss, upgrade, recreate};
  if (fault.is_of_all_links || fault.kind == preempt || fault.watched == nullptr)
    return std::nullopt;
  if (std::ranges::count(ends_programs, fault.kind) > 0) return fault.from;
  if (fault.watched->has_acted()) return fault.watched->effects.front().at;
  return std::nullopt;
}

bool touches(const BegunFault& fault, HostPair link) {
  const auto names = [&fault](HostId host) { return std::ranges::count(fault.hosts, host) > 0; };
  if (fault.hosts.empty()) return true;
  return fault.is_of_link ? names(link.caller) && names(link.server)
                          : names(link.caller) || names(link.server);
}

const BegunFault* fault_behind(const Wait& wait, std::span<const BegunFault> faults) {
  const auto first = [&](const auto& is_behind) -> const BegunFault* {
    const auto found = std::ranges::find_if(faults, [&](const BegunFault& each) {
      return !each.is_of_all_links && touches(each, wait.hosts) && is_behind(each, wait);
    });
    return found == faults.end() ? nullptr : &*found;
  };
  const auto has_hung_up = [](const BegunFault& each, const Wait& of) {
    return each.watched != nullptr && each.watched->hung_up == of.connection &&
           each.watched->effects.front().at <= of.until;
  };
  if (!wait.is_answered && wait.connection != 0) {
    if (const BegunFault* const found = first(has_hung_up)) return found;
    if (const BegunFault* const found = first(has_broken)) return found;
  }
  return first(has_held_up);
}

}  // namespace piccolo::programs
