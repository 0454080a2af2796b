#include "time/interval_timer.hpp"

#include <algorithm>
#include <utility>

namespace piccolo::posix {

IntervalTimer::IntervalTimer(Clocks clocks) noexcept : clocks_(std::move(clocks)) {}

IntervalTimer::~IntervalTimer() {
  disarm();
  if (base_ != ClockBase::monotonic) clocks_.wall_stepped().remove(*this);
}

void IntervalTimer::set(const TimerSetting& setting, ClockBase base, bool is_absolute) {
  disarm();
  if (base_ != ClockBase::monotonic) clocks_.wall_stepped().remove(*this);
  base_ = base == ClockBase::wall && !is_absolute ? ClockBase::monotonic : base;
  if (base_ != ClockBase::monotonic) clocks_.wall_stepped().add(*this);
  interval_ = setting.interval;
  has_expired_ = false;
  due_.reset();
  if (setting.value.count() == 0) return;
  due_ = is_absolute ? setting.value : clocks_.peek(base_) + setting.value;
  arm();
}

TimerSetting IntervalTimer::get() const noexcept {
  if (!is_set()) return {Duration(0), interval_};
  const Duration left = *due_ - clocks_.peek(base_);
  if (left.count() > 0) return {left, interval_};
  if (interval_.count() == 0) return {};
  return {interval_ - (-left) % interval_, interval_};
}

std::uint64_t IntervalTimer::take_expirations(Duration pause) {
  if (!std::exchange(has_expired_, false)) return 0;
  if (interval_.count() == 0) {
    due_.reset();
    return 1;
  }
  // The wall clock may have gone back since the timer expired.
  const Duration late = std::max(clocks_.peek(base_) + pause - *due_, Duration(0));
  const std::int64_t periods = late / interval_ + 1;
  *due_ += periods * interval_;
  arm();
  return static_cast<std::uint64_t>(periods);
}

void IntervalTimer::arm() {
  if (clocks_.peek(base_) >= *due_) return fire();
  clocks_.clock().arm(*this, clocks_.when(base_, *due_));
  is_armed_ = true;
}

void IntervalTimer::disarm() noexcept {
  if (std::exchange(is_armed_, false)) clocks_.clock().disarm(*this);
}

void IntervalTimer::fire() noexcept {
  is_armed_ = false;
  has_expired_ = true;
  expired();
}

void IntervalTimer::changed() noexcept {
  if (is_armed_) {
    // It expires from the clock's queue even if it is due, because a paused process must wait.
    disarm();
    clocks_.clock().arm(*this, clocks_.when(base_, *due_));
    is_armed_ = true;
  }
  wall_clock_stepped();
}

}  // namespace piccolo::posix
