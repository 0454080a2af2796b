#pragma once

// Chooses the frequency and duration of one kind of fault for a seed.

#include <cstdint>
#include <optional>

#include "piccolo/core/random.hpp"
#include "piccolo/sim/fault.hpp"
#include "piccolo/sim/fault_profile.hpp"

namespace piccolo {

// Limits for the duration of faults, except for rare outages that take most of the run.
inline constexpr Duration shortest_fault = std::chrono::milliseconds(10);
inline constexpr Duration longest_usual_fault = std::chrono::seconds(10);

struct Strength {
  FaultRate rate;
  // At least this many faults, even if the rate is low and the run is short.
  std::uint64_t count_min = 0;
  // Magnitudes of the duration. A short partition loses a segment, a long one breaks a stream.
  std::uint64_t shortest = 0;
  std::uint64_t longest = 0;
  std::uint64_t weight = 1;    // multiplies the number of faults
  std::uint64_t rounding = 0;  // a random number, which rounds that number up or down
};

// The durations of a magnitude.
Duration shortest_of(std::uint64_t magnitude) noexcept;
Duration longest_of(std::uint64_t magnitude) noexcept;

// `draws` must be the numbers of the seed for this kind. Nothing if a swarm leaves the kind out.
std::optional<Strength> draw_strength(const KindProfile& profile, bool swarm, Draws draws);

// The number of faults that begin in a time span of length `window`.
std::uint64_t count_in(Duration window, const Strength& strength) noexcept;

// The duration of one fault, at most `most`.
Duration draw_lasting(const Strength& strength, Duration most, Draws& draws);

// A random place in any range of times. Each doubling of the time is equally likely.
struct Magnitude {
  static Magnitude draw(Draws& draws) noexcept { return {draws.next(), draws.next()}; }
  Duration between(Duration shortest, Duration longest) const noexcept;  // 0 < shortest < longest

  // Both are fractions of 2^64.
  std::uint64_t halvings = 0;  // of the longest time
  std::uint64_t within = 0;    // the doubling that this gives
};
Duration draw_magnitude(Duration shortest, Duration longest, Draws& draws);

// The time from a step to its fault: often 0, and at most 8 ms or the scene's `exchange`.
Duration draw_delay(const FaultScene& scene, Draws& draws);

}  // namespace piccolo
