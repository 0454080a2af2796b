#include "faults/fault_strength.hpp"

#include <algorithm>
#include <bit>

#include "faults/tuning.hpp"

namespace piccolo {
namespace {

using tuning::strengths;

// Of two random values, the lower one is used, because seeds with many faults are slow.
FaultRate draw_rate(Draws& draws) {
  const std::uint64_t one = draws.below(strengths.rate_doublings);
  const std::uint64_t other = draws.below(strengths.rate_doublings);
  const std::uint64_t low = std::uint64_t{1} << std::min(one, other);
  // In thousandths, so that the rate can be, for example, 1.5 per minute.
  const std::uint64_t thousandths = draws.between(low * 1000, low * 2000);
  return {static_cast<std::uint32_t>(thousandths), std::chrono::minutes(1000)};
}

}  // namespace

Duration shortest_of(std::uint64_t magnitude) noexcept {
  Duration low = shortest_fault;
  for (std::uint64_t step = 0; step < magnitude; ++step) low *= strengths.magnitude_factor;
  return low;
}

Duration longest_of(std::uint64_t magnitude) noexcept {
  return std::min(shortest_of(magnitude + 1), longest_usual_fault);
}

// Always uses the same draws, so that a change of the profile does not affect the later ones.
std::optional<Strength> draw_strength(const KindProfile& profile, bool swarm, Draws draws) {
  const bool is_in_swarm = happens(strengths.is_in_swarm, draws);
  const FaultRate rate = draw_rate(draws);
  const std::uint64_t one = draws.below(strengths.length_magnitudes);
  const std::uint64_t other = draws.below(strengths.length_magnitudes);
  if (swarm && !is_in_swarm) return std::nullopt;
  return Strength{.rate = profile.rate.value_or(swarm ? rate : strengths.base_rate),
                  .count_min = profile.rate ? 0U : 1U,
                  .shortest = swarm ? std::min(one, other) : 0,
                  .longest = swarm ? std::max(one, other) : strengths.length_magnitudes - 1,
                  .rounding = draws.next()};
}

std::uint64_t count_in(Duration window, const Strength& strength) noexcept {
  __extension__ using Wide = unsigned __int128;
  const auto per = static_cast<std::uint64_t>(strength.rate.per.count());
  const Wide expected = Wide{strength.rate.count} * static_cast<std::uint64_t>(window.count());
  const auto whole = static_cast<std::uint64_t>(expected / per);
  const auto rest = static_cast<std::uint64_t>(expected % per);
  const std::uint64_t count = whole + (scale_to(strength.rounding, per) < rest ? 1 : 0);
  return strength.weight * std::max(count, strength.count_min);
}

Duration draw_lasting(const Strength& strength, Duration most, Draws& draws) {
  const std::uint64_t magnitude = draws.between(strength.shortest, strength.longest);
  const Duration drawn = draws.between(shortest_of(magnitude), shortest_of(magnitude + 1));
  const Duration usual = std::min({drawn, longest_usual_fault, most});
  return happens(strengths.is_long, draws) ? std::max(usual, draws.between(most / 2, most)) : usual;
}

Duration Magnitude::between(Duration shortest, Duration longest) const noexcept {
  const auto ratio = static_cast<std::uint64_t>((longest - Duration(1)) / shortest);
  const auto doublings = static_cast<std::uint64_t>(std::bit_width(ratio));
  const Duration high = longest / (std::int64_t{1} << scale_to(halvings, doublings));
  const Duration low = std::max(high / 2, shortest);
  return low + Duration(scale_to(within, static_cast<std::uint64_t>((high - low).count()) + 1));
}

Duration draw_magnitude(Duration shortest, Duration longest, Draws& draws) {
  return longest <= shortest ? longest : Magnitude::draw(draws).between(shortest, longest);
}

Duration draw_delay(const FaultScene& scene, Draws& draws) {
  if (scene.exchange.count() == 0 || happens(tuning::delays.is_short, draws)) {
    if (!happens(tuning::delays.is_above_zero, draws)) return Duration(0);
    return std::chrono::microseconds(1U << draws.below(tuning::delays.doublings));
  }
  return std::chrono::floor<std::chrono::microseconds>(draws.between(Duration(0), scene.exchange));
}

}  // namespace piccolo
