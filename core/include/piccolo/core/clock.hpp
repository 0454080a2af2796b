#pragma once

// The environment's clocks. Node code never asks the operating system for the time.

#include "piccolo/core/operation.hpp"
#include "piccolo/core/timer.hpp"

namespace piccolo {

class SleepOperation;

// Tells the monotonic time and the time of day, and lets a task sleep.
class Clock {
 public:
  struct Sleep;

  // Monotonic: never goes back, not even when the wall clock does.
  virtual TimePoint now() const noexcept = 0;
  // Wall-clock time. It may step and drift, so do not measure durations with it.
  virtual WallTime wall_now() const noexcept = 0;

  // `Result<void>`: fails only with `operation_canceled`. Even if the deadline has passed, other
  // ready fibers run first. The longest duration lasts until the task is canceled.
  [[nodiscard]] Sleep sleep_for(SaturatedDuration duration) noexcept;
  [[nodiscard]] Sleep sleep_until(TimePoint at) noexcept;

  // For operations: calls `timer.fire()` once, at or after `at`. Disarm the timer before you
  // destroy it.
  virtual void arm(Timer& timer, TimePoint at) = 0;
  virtual void disarm(Timer& timer) noexcept = 0;

 protected:
  Clock() = default;
  ~Clock() = default;
  Clock(const Clock&) = default;
  Clock& operator=(const Clock&) = default;
};

// The state of a pending `sleep_for`.
class SleepOperation final : public BasicOperation<SleepOperation, void>, private Timer {
 public:
  explicit SleepOperation(const Clock::Sleep& description) noexcept;
  ~SleepOperation() { abandon(); }

  void start() { clock_.arm(*this, at_); }
  void forget() noexcept { clock_.disarm(*this); }

 private:
  void fire() noexcept override { finish({}); }

  Clock& clock_;
  TimePoint at_;
};

// The awaitable that `sleep_for` returns.
struct Clock::Sleep {
  using operation_type = SleepOperation;
  Clock* clock = nullptr;
  TimePoint at;
};

inline SleepOperation::SleepOperation(const Clock::Sleep& description) noexcept
    : clock_(*description.clock), at_(description.at) {}

inline Clock::Sleep Clock::sleep_for(SaturatedDuration duration) noexcept {
  return Sleep{this, saturating_add(now(), duration)};
}

inline Clock::Sleep Clock::sleep_until(TimePoint at) noexcept { return Sleep{this, at}; }

}  // namespace piccolo
