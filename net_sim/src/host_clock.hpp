#pragma once

// The clocks of a host as functions of true time. Both can run too fast or too slow, and the wall
// clock can also have an offset.

#include <cstdint>

#include "piccolo/core/time.hpp"

namespace piccolo {

class HostClock {
 public:
  static constexpr std::int32_t drift_max = 100'000;  // ppm

  // The monotonic clock. It can drift, but never goes back.
  TimePoint local(TimePoint now) const noexcept {
    if (ppm_ == 0) return ahead_.count() == 0 ? now : saturating_add(now, ahead_);
    return drifted(now);
  }
  // The first moment of true time at which `local` has reached `deadline`.
  TimePoint reaches(TimePoint deadline) const noexcept {
    if (ppm_ == 0 && ahead_.count() == 0) return deadline;
    return when(deadline);
  }
  // Limited to the range of `WallTime`, instead of overflowing.
  WallTime wall(TimePoint now, WallTime start) const noexcept;

  void drift(TimePoint now, std::int32_t ppm) noexcept;
  void step_wall(Duration by) noexcept;
  // `wall_is_off` stays, because a program still meets the times that the wrong clock has left.
  void correct_wall(Duration error) noexcept {
    step_wall(-error);
    missed_ -= error;
  }
  // The clocks stand still between these two calls, and `reaches` must not be called. Then the wall
  // clock catches up.
  void stop(TimePoint now) noexcept;
  void resume(TimePoint now, Duration missed) noexcept;
  bool drifts() const noexcept { return ppm_ != 0; }
  bool wall_is_off() const noexcept { return wall_ahead_ != missed_; }

 private:
  void set_rate(TimePoint now, std::int32_t ppm) noexcept;
  TimePoint drifted(TimePoint now) const noexcept;
  TimePoint when(TimePoint deadline) const noexcept;

  TimePoint since_;         // the true time when the rate last changed
  Duration ahead_{0};       // how far the clocks were ahead of true time then
  std::int32_t ppm_ = 0;    // how much too fast they run
  std::int32_t drift_ = 0;  // the same, unless they stand still
  Duration wall_ahead_{0};  // of the monotonic clock
  Duration missed_{0};      // by the monotonic clock, while it stood still, and with corrections
};

}  // namespace piccolo
