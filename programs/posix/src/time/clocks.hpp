#pragma once

// The clocks of a host, as its programs read them.
//
// Computing takes no virtual time, but programs wait for two readings that differ. So each reading
// is a little later than the one before it on this host, and the clocks can be some microseconds
// ahead of `Clock::now` until the virtual time catches up. Start each timeout from `Clocks::now`,
// or a program could see it end early.

#include <sys/time.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>

#include "files/watch_list.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo::posix {

// `boot` is the monotonic clock plus the time in which the host was suspended.
enum class ClockBase : std::uint8_t { monotonic, wall, boot };

// The period of the kernel's timer interrupt: CONFIG_HZ is 250.
inline constexpr Duration jiffy = std::chrono::milliseconds(4);

// In the unit of times(2) and /proc: USER_HZ is 100.
constexpr std::int64_t to_ticks(Duration time) noexcept {
  return time / std::chrono::milliseconds(10);
}

inline timeval to_timeval(Duration time) noexcept {
  const auto whole = std::chrono::floor<std::chrono::seconds>(time);
  return {whole.count(), (time - whole) / std::chrono::microseconds(1)};
}

// A handle: all that belong to one host show the same time. It must not outlive its environment.
class Clocks {
 public:
  // Programs use small values of the monotonic clock for "never": libcurl loops forever if it
  // begins at 0. So a host has been up for ten hours when the world begins, and a reboot takes ten
  // seconds before programs start.
  static constexpr Duration uptime_at_start = std::chrono::hours(10);
  static constexpr Duration uptime_after_reboot = std::chrono::seconds(10);

  explicit Clocks(Env& env);

  // On the scale of `Clock::now`, and not before any reading.
  TimePoint now() const noexcept { return std::max(clock_->now(), host_->last_reading); }
  // The time since the boot or since 1970. It is the same until virtual time passes or `read` is
  // called.
  Duration peek(ClockBase base) const noexcept { return now().time_since_epoch() + offset(base); }
  // The same for a program: later than all earlier readings, by at least `step`.
  Duration read(ClockBase base, Duration step) const noexcept {
    host_->last_reading = std::max(clock_->now(), host_->last_reading + step);
    return host_->last_reading.time_since_epoch() + offset(base);
  }
  // The time at the last timer interrupt, as in CLOCK_MONOTONIC_COARSE.
  Duration peek_coarse(ClockBase base) const noexcept {
    return peek(base) - peek(ClockBase::monotonic) % jiffy;
  }
  // When a clock will show `time`, on the scale of `Clock::now`. Except for the monotonic clock,
  // ask again after `wall_stepped` has notified. It also does so when the host wakes up.
  TimePoint when(ClockBase base, Duration time) const noexcept {
    return saturating_add(TimePoint(time), -offset(base));
  }
  // No later reading on this host shows an earlier time.
  void advance_to(ClockBase base, Duration time) const noexcept {
    host_->last_reading = std::max(host_->last_reading, when(base, time));
  }
  TimePoint last_reading() const noexcept { return host_->last_reading; }
  // What this clock shows more than `Clock::now`.
  Duration offset(ClockBase base) const noexcept {
    if (base == ClockBase::monotonic) return monotonic_offset_;
    if (base == ClockBase::boot) return monotonic_offset_ + time_asleep();
    return clock_->wall_now().time_since_epoch() - clock_->now().time_since_epoch();
  }
  WatchList& wall_stepped() const noexcept { return host_->wall_stepped; }
  Clock& clock() const noexcept { return *clock_; }

 private:
  struct OfHost {
    TimePoint last_reading;
    WatchList wall_stepped;
  };

  Duration time_asleep() const noexcept;

  Env* env_;
  Clock* clock_;
  std::shared_ptr<OfHost> host_;
  Duration monotonic_offset_{0};
};

}  // namespace piccolo::posix
