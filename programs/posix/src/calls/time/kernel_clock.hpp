#pragma once

// What a clockid_t stands for.

#include <cstdint>
#include <optional>

#include "calls/call.hpp"
#include "process/timers.hpp"

namespace piccolo::posix {

// Valid until the call waits.
struct KernelClock {
  enum class Use : std::uint8_t {
    any,
    read_only,  // no sleeps and no timers
    alarm,      // these need CAP_WAKE_ALARM
  };

  TimerClock measures;
  Use use = Use::any;
  bool is_coarse = false;
  // For processor time: the account, and the process that it belongs to.
  const CpuTime* account = nullptr;
  const Process* owner = nullptr;

  ClockBase base() const noexcept { return measures.base(); }
  Duration processor_time() const noexcept {
    return measures.kind == TimerClock::Kind::cpu ? account->total() : account->user;
  }
};

// Empty if there is no such clock (EINVAL).
std::optional<KernelClock> find_clock(const Call& call, int id) noexcept;

}  // namespace piccolo::posix
