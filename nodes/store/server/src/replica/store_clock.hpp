#pragma once

// The store time as a leader sees it: that of the entries before its election, and what its own
// monotonic clock has measured since. All of those entries were made before the election, so the
// time between two headers is never more than the time that has really passed.

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "piccolo/core/time.hpp"

namespace piccolo::store {

class StoreClock {
 public:
  void elected(TimePoint now) noexcept {
    counted_until_ = now;
    counted_ms_ = 0;
  }
  // The entries before the election are applied. `time_at` and `moment_of` need this.
  void inherited(std::int64_t time_ms) noexcept { inherited_ms_ = time_ms; }

  // For the next header.
  std::int64_t elapsed_ms(TimePoint now) const noexcept {
    return std::max<std::int64_t>(0, (now - counted_until_) / std::chrono::milliseconds(1));
  }
  // That header is in the log. The fraction of a millisecond counts for the next one.
  void count(std::int64_t elapsed) noexcept {
    counted_until_ += std::chrono::milliseconds(elapsed);
    counted_ms_ += elapsed;
  }
  // The store time stands still for so long.
  void hold_back(Duration duration) noexcept { counted_until_ += duration; }

  std::int64_t time_at(TimePoint now) const noexcept {
    return inherited_ms_ + counted_ms_ + elapsed_ms(now);
  }
  // From when on a header has this time. `TimePoint::max()` if that is years from now.
  TimePoint moment_of(std::int64_t time_ms) const noexcept {
    constexpr std::int64_t far_ms = std::int64_t{1} << 40U;
    const std::int64_t left = time_ms - inherited_ms_ - counted_ms_;
    if (left > far_ms) return TimePoint::max();
    return counted_until_ + std::chrono::milliseconds(std::max(left, -far_ms));
  }

 private:
  std::int64_t inherited_ms_ = 0;
  std::int64_t counted_ms_ = 0;  // by the headers of this leader
  TimePoint counted_until_;
};

}  // namespace piccolo::store
