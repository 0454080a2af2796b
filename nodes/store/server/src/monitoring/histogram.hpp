#pragma once

// Durations, in the buckets of a Prometheus histogram.

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>

#include "piccolo/core/time.hpp"

namespace piccolo::store {

struct Histogram {
  // The upper bounds, in microseconds.
  static constexpr std::array<std::int64_t, 14> bounds{
      250,    500,     1000,    2500,    5000,      10'000,    25'000,
      50'000, 100'000, 250'000, 500'000, 1'000'000, 2'500'000, 5'000'000};

  void add(Duration duration, std::uint64_t times = 1) noexcept {
    const std::int64_t us = std::chrono::ceil<std::chrono::microseconds>(duration).count();
    counts[static_cast<std::size_t>(std::ranges::lower_bound(bounds, us) - bounds.begin())] +=
        times;
    sum_us += times * static_cast<std::uint64_t>(us);
  }

  std::array<std::uint64_t, bounds.size() + 1> counts{};  // the last has no bound
  std::uint64_t sum_us = 0;
};

}  // namespace piccolo::store
