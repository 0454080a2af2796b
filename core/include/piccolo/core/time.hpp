#pragma once

// Time as a node sees it: nanoseconds in a signed 64-bit integer (292 years), no ticks.

#include <chrono>
#include <cstdint>
#include <ratio>
#include <string>
#include <string_view>
#include <type_traits>

#include "piccolo/core/result.hpp"

namespace piccolo {

using Duration = std::chrono::nanoseconds;

// A `Duration` as the parameter of a wait or a time limit.
// A value that does not fit, such as `std::chrono::seconds::max()`, becomes `Duration::max()`
// instead of overflowing. That means "no limit".
struct SaturatedDuration : Duration {
  constexpr SaturatedDuration() noexcept : Duration(0) {}
  template <class Rep, class Period>
    requires std::is_convertible_v<std::chrono::duration<Rep, Period>, Duration>
  // NOLINTNEXTLINE(google-explicit-constructor): callers pass plain durations
  constexpr SaturatedDuration(std::chrono::duration<Rep, Period> value) noexcept
      : Duration(times(value.count(), std::ratio_divide<Period, std::nano>::num)) {}

 private:
  template <class Rep>
  static constexpr Duration times(Rep count, std::intmax_t factor) noexcept {
    Duration::rep product = 0;
    if (!__builtin_mul_overflow(count, factor, &product)) return Duration(product);
    return count > 0 ? Duration::max() : Duration::min();
  }
};

// Identifies the monotonic clock in the type `TimePoint`.
// Never goes back. Zero is the start of the world (simulated) or of the machine (real).
struct MonotonicClockTag {
  using duration = Duration;
};
using TimePoint = std::chrono::time_point<MonotonicClockTag, Duration>;

// Identifies the wall clock in the type `WallTime`.
// Since 1970-01-01 UTC; may step and drift.
struct WallClockTag {
  using duration = Duration;
};
using WallTime = std::chrono::time_point<WallClockTag, Duration>;

// `at + by`, limited to the range of `TimePoint` instead of overflowing.
constexpr TimePoint saturating_add(TimePoint at, Duration by) noexcept {
  std::int64_t sum = 0;
  if (__builtin_add_overflow(at.time_since_epoch().count(), by.count(), &sum)) [[unlikely]] {
    return by.count() > 0 ? TimePoint::max() : TimePoint::min();
  }
  return TimePoint(Duration(sum));
}

// "150ms", "2s", "1.5s", "100us", "7ns", "3m", "2h": a decimal number (no sign, at most nine digits
// after the point) and a unit. Anything else is `invalid_argument`, also fractions of a nanosecond
// and more than 292 years.
Result<Duration> parse_duration(std::string_view text);

// The shortest text that `parse_duration` converts back to the same value: "2s", "1.5ms", "0s".
std::string format_duration(Duration value);

// Seconds with six decimals, for log lines: "1.204000".
std::string format_seconds(Duration value);

}  // namespace piccolo
