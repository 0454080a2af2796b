#pragma once

// The file of timerfd_create(2).

#include "files/anonymous_file.hpp"
#include "time/interval_timer.hpp"

namespace piccolo::posix {

class TimerDescriptor final : public AnonymousFile, private IntervalTimer {
 public:
  TimerDescriptor(const Clocks& clocks, ClockBase base, int status_flags) noexcept
      : AnonymousFile(status_flags), IntervalTimer(clocks), clock_(base) {}

  // `set_flags` are those of timerfd_settime(2). Returns 0, or -ECANCELED if the timer was set
  // although a step of the clock has not been reported yet.
  std::int64_t start(const TimerSetting& setting, int set_flags);
  using IntervalTimer::get;

  std::int64_t read(std::span<std::byte> into) override;
  int ready() override { return has_expired() || is_canceled_ ? POLLIN : 0; }
  const char* anonymous_name() const noexcept override { return "[timerfd]"; }

 private:
  void expired() noexcept override { watchers.notify(POLLIN); }
  void wall_clock_stepped() noexcept override;

  const ClockBase clock_;
  bool cancels_on_step_ = false;  // TFD_TIMER_CANCEL_ON_SET
  bool is_canceled_ = false;
};

}  // namespace piccolo::posix
