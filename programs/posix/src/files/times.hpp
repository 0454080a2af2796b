#pragma once

#include <algorithm>
#include <chrono>
#include <ctime>
#include <optional>

#include "piccolo/core/time.hpp"

namespace piccolo::posix {

inline timespec to_timespec(Duration time) noexcept {
  const auto whole = std::chrono::floor<std::chrono::seconds>(time);
  return {whole.count(), (time - whole).count()};
}

// Empty if the time is invalid. At most 100 years.
inline std::optional<Duration> to_duration(const timespec& time) noexcept {
  constexpr std::int64_t longest = 100LL * 365 * 24 * 3600;
  if (time.tv_sec < 0 || time.tv_nsec < 0 || time.tv_nsec >= 1'000'000'000) return std::nullopt;
  return std::chrono::seconds(std::min<std::int64_t>(time.tv_sec, longest)) +
         std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace piccolo::posix
