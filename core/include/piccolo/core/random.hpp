#pragma once

// Reproducible random numbers. Each number is a pure function of (seed, site, subject, counter), so
// an additional draw in one place changes nothing anywhere else. Integers only: the standard
// library's distributions differ between implementations.

#include <algorithm>
#include <array>
#include <bit>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <type_traits>
#include <utility>

#include "piccolo/core/time.hpp"

namespace piccolo {

// The finaliser of SplitMix64 (Steele, Lea, Flood: "Fast splittable pseudorandom number
// generators", OOPSLA 2014; constants of Stafford's variant 13). A bijection on 64 bits.
constexpr std::uint64_t mix64(std::uint64_t z) noexcept {
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9ULL;
  z = (z ^ (z >> 27)) * 0x94d049bb133111ebULL;
  return z ^ (z >> 31);
}

// 2^64 divided by the golden ratio: the increment of SplitMix64.
inline constexpr std::uint64_t golden_gamma = 0x9e3779b97f4a7c15ULL;

// Mixes `b` into `a`; not commutative.
constexpr std::uint64_t mix(std::uint64_t a, std::uint64_t b) noexcept {
  return mix64(a + golden_gamma * (mix64(b + golden_gamma) | 1U));
}

// FNV-1a, 64 bit (RFC 9923): converts names of sites to numbers, at compile time.
constexpr std::uint64_t site_hash(std::string_view name) noexcept {
  std::uint64_t hash = 0xcbf29ce484222325ULL;
  for (const char c : name) {
    hash ^= static_cast<unsigned char>(c);
    hash *= 0x100000001b3ULL;
  }
  return hash;
}

// Scales `random` to [0, bound) by multiplication (Lemire, "Fast random integer generation in an
// interval", 2019, without the rejection step: the bias is below bound / 2^64).
constexpr std::uint64_t scale_to(std::uint64_t random, std::uint64_t bound) noexcept {
  __extension__ using Wide = unsigned __int128;
  return static_cast<std::uint64_t>((static_cast<Wide>(random) * bound) >> 64U);
}

// The default salt.
inline constexpr std::uint64_t unsalted = 0;

// A sequence of random numbers. A small value; a copy repeats the sequence.
//
// `salt` belongs to the environment that runs the program. If a simulation changes it, all later
// draws change, even those of sequences that the program already holds. The program must not change
// it. It must outlive the sequence.
class Draws {
 public:
  explicit constexpr Draws(std::uint64_t key, const std::uint64_t* salt = &unsalted) noexcept
      : key_(key), salt_(salt) {}

  constexpr std::uint64_t next() noexcept {
    return mix64((key_ ^ *salt_) + golden_gamma * ++counter_);
  }
  // In [0, bound); 0 if `bound` is 0.
  constexpr std::uint64_t below(std::uint64_t bound) noexcept { return scale_to(next(), bound); }
  // In [low, high], both included. Requires low <= high.
  constexpr std::uint64_t between(std::uint64_t low, std::uint64_t high) noexcept {
    const std::uint64_t span = high - low;
    return low + (span + 1 == 0 ? next() : below(span + 1));
  }
  constexpr Duration between(Duration low, Duration high) noexcept {
    // Unsigned, because the difference of two durations may be too large for a `Duration`.
    const auto first = static_cast<std::uint64_t>(low.count());
    const auto drawn = first + between(0, static_cast<std::uint64_t>(high.count()) - first);
    return Duration(static_cast<std::int64_t>(drawn));
  }
  // Each draw gives eight bytes, the lowest first, regardless of the machine's byte order.
  constexpr void fill(std::span<std::byte> bytes) noexcept {
    while (!bytes.empty()) {
      const std::uint64_t word = next();
      const auto drawn = std::bit_cast<std::array<std::byte, 8>>(
          std::endian::native == std::endian::little ? word : std::byteswap(word));
      // A copy of constant length compiles to one store instead of a call.
      if (bytes.size() < drawn.size()) {
        std::copy_n(drawn.begin(), bytes.size(), bytes.begin());
        return;
      }
      std::copy_n(drawn.begin(), drawn.size(), bytes.begin());
      bytes = bytes.subspan(drawn.size());
    }
  }
  // True with a probability of `numerator` / `denominator`.
  constexpr bool chance(std::uint64_t numerator, std::uint64_t denominator) noexcept {
    return below(denominator) < numerator;
  }

 private:
  std::uint64_t key_;
  const std::uint64_t* salt_;
  std::uint64_t counter_ = 0;
};

// A node's only source of randomness: returns one sequence per site and subject. The same site and
// subject always return the same sequence from its start, so keep the `Draws` and continue with it.
class Random {
 public:
  explicit constexpr Random(std::uint64_t seed, const std::uint64_t* salt = &unsalted) noexcept
      : seed_(seed), salt_(salt) {}

  constexpr Draws stream(std::string_view site, std::uint64_t subject = 0) const noexcept {
    return Draws(mix(mix(seed_, site_hash(site)), subject), salt_);
  }
  constexpr Random child(std::string_view site, std::uint64_t subject = 0) const noexcept {
    return Random(mix(mix(seed_, site_hash(site)), ~subject), salt_);
  }
  constexpr std::uint64_t seed() const noexcept { return seed_; }

  // A new number in [low, high] at each call: `env.random.between(1, 6)`. All calls share one
  // sequence, so a new call changes the later ones; a `stream` avoids that. Throws
  // std::invalid_argument if `low` is above `high`, or negative with an unsigned result.
  template <std::integral Low, std::integral High>
  std::common_type_t<Low, High> between(Low low, High high) const& {
    if (std::cmp_greater(+low, +high) || !std::in_range<decltype(low + high)>(+low))
      refuse_bounds();
    const auto first = static_cast<std::uint64_t>(low);
    const std::uint64_t span = static_cast<std::uint64_t>(high) - first;
    return static_cast<std::common_type_t<Low, High>>(first + next_up_to(span));
  }
  Duration between(Duration low, Duration high) const& {
    return Duration(between(low.count(), high.count()));
  }
  // A temporary would return the same number each time.
  template <class Low, class High>
  void between(Low low, High high) const&& = delete;

 private:
  std::uint64_t next_up_to(std::uint64_t most) const noexcept;
  [[noreturn]] static void refuse_bounds();

  std::uint64_t seed_;
  const std::uint64_t* salt_;
  mutable std::uint64_t calls_ = 0;  // of `between`
};

// Returns one of the values. A value that is listed twice is returned twice as often.
template <class T, std::size_t N>
const T& pick(const std::array<T, N>& choice, Draws draws) {
  return choice[draws.below(N)];
}

}  // namespace piccolo
