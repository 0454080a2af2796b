#pragma once

// The monotonic clock, plus each forward jump of the wall clock. So it goes on while the machine is
// suspended. Any other jump only makes some deadlines pass early.

#include <algorithm>
#include <chrono>
#include <utility>

#include "piccolo/core/clock.hpp"

namespace piccolo::consensus::link {

class DeadlineClock {
 public:
  explicit DeadlineClock(const Clock& clock) noexcept
      : clock_(clock), wall_offset_(wall_offset_at(clock.now())) {}

  TimePoint now() noexcept {
    constexpr Duration shortest_jump = std::chrono::milliseconds(10);  // not the noise of two reads
    const TimePoint monotonic = clock_.now();
    const Duration offset = wall_offset_at(monotonic);
    const Duration jump = offset - std::exchange(wall_offset_, offset);
    if (jump >= shortest_jump) jumps_ += std::min(jump, longest_jump);
    return monotonic + jumps_;
  }

 private:
  static constexpr Duration longest_jump = std::chrono::hours(24);  // so that none can overflow

  Duration wall_offset_at(TimePoint monotonic) const noexcept {
    return clock_.wall_now().time_since_epoch() - monotonic.time_since_epoch();
  }

  const Clock& clock_;
  Duration wall_offset_;
  Duration jumps_{0};
};

}  // namespace piccolo::consensus::link
