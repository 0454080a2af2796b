#pragma once

// The timer behind timerfd_create(2), timer_create(2) and ITIMER_REAL.
//
// As on Linux, a periodic timer rests after it has expired until somebody takes its expirations,
// and counts the missed periods then. So a short period costs nothing while nobody listens.

#include <cstdint>
#include <optional>

#include "files/watch_list.hpp"
#include "piccolo/core/timer.hpp"
#include "time/clocks.hpp"

namespace piccolo::posix {

// struct itimerspec. A value of 0 means that the timer is off, an interval of 0 that it expires
// once.
struct TimerSetting {
  Duration value{0};
  Duration interval{0};
};

class IntervalTimer : private Timer, private Watcher {
 public:
  explicit IntervalTimer(Clocks clocks) noexcept;
  IntervalTimer(const IntervalTimer&) = delete;
  IntervalTimer& operator=(const IntervalTimer&) = delete;

  // The value is a time on that clock, or else counts from now. Only an absolute time on the
  // wall clock follows its steps. Forgets earlier expirations. If the time has passed, the timer
  // expires before this returns.
  void set(const TimerSetting& setting, ClockBase base, bool is_absolute);
  // The value is the time until the next expiration.
  TimerSetting get() const noexcept;
  // Whether it will expire again, at least after `take_expirations`.
  bool is_set() const noexcept { return due_ && (!has_expired_ || interval_.count() > 0); }
  bool has_expired() const noexcept { return has_expired_; }
  // Their number since the last call. The timer continues, but skips the periods that end within
  // `pause`.
  std::uint64_t take_expirations(Duration pause = Duration(0));

 protected:
  ~IntervalTimer();

 private:
  virtual void expired() noexcept = 0;
  // Called after each step if the timer was set to a time on the wall clock.
  virtual void wall_clock_stepped() noexcept {}

  void fire() noexcept override;
  void changed() noexcept override;
  void arm();
  void disarm() noexcept;

  Clocks clocks_;
  ClockBase base_ = ClockBase::monotonic;
  std::optional<Duration> due_;  // on that clock
  Duration interval_{0};
  bool is_armed_ = false;
  bool has_expired_ = false;
};

}  // namespace piccolo::posix
