#include "piccolo/sim/detail/decision.hpp"

#include <algorithm>

#include "piccolo/core/assert.hpp"

namespace piccolo::sim {
namespace {

constexpr std::uint64_t certain_ppm = 1'000'000;

std::uint64_t square_root(std::uint64_t of) noexcept {
  std::uint64_t root = 0;
  for (std::uint64_t bit = std::uint64_t{1} << 31U; bit > 0; bit >>= 1U) {
    const std::uint64_t larger = root | bit;
    if (larger * larger <= of) root = larger;
  }
  return root;
}

}  // namespace

ShareBounds wilson_bounds(std::uint64_t count, std::uint64_t of) {
  PICCOLO_ASSERT(count <= of && of <= certain_ppm,
                 "wilson_bounds: count must not exceed `of`, and `of` not 10^6");
  if (of == 0) return {0, certain_ppm};
  // With z = 1.96: (count + z²/2 ± z √(count (of - count) / of + z²/4)) / (of + z²)
  const std::uint64_t whole = of * 10'000 + 38'416;  // in parts of 10,000
  const std::uint64_t center = (count * 10'000 + 19'208) * certain_ppm / whole;
  const std::uint64_t variance = count * (of - count) * certain_ppm / of;
  const std::uint64_t root = square_root(variance * certain_ppm + 960'400'000'000);
  const std::uint64_t half = 19'600 * root / whole;
  const std::uint64_t low = count == 0 ? 0 : center - std::min(center, half);
  const std::uint64_t high = count == of ? certain_ppm : std::min(center + half, certain_ppm);
  return {static_cast<std::uint32_t>(low), static_cast<std::uint32_t>(high)};
}

std::uint32_t DecisionPoint::share_ppm() const noexcept {
  return runs == 0 ? 0 : static_cast<std::uint32_t>(broke * certain_ppm / runs);
}

}  // namespace piccolo::sim
