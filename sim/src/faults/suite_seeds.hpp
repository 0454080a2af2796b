#pragma once

// Divides the seeds of a test suite among the sweep, the paced seeds and all other themes. Of each
// three seeds, each gets one. Their order changes irregularly from one triple to the next, because
// a shard takes every Nth seed and must get its share of each.

#include <cstdint>

#include "piccolo/core/random.hpp"

namespace piccolo {

struct SuiteSeed {
  enum class Kind : std::uint8_t { sweep, paced, other };
  static constexpr std::uint64_t kinds = 3;

  static constexpr SuiteSeed of(std::uint64_t seed) noexcept {
    const std::uint64_t number = (seed - 1) / kinds;
    return {static_cast<Kind>(((seed - 1) % kinds + rotation(number)) % kinds), number};
  }
  constexpr std::uint64_t seed() const noexcept {
    return 1 + number * kinds +
           (static_cast<std::uint64_t>(kind) + kinds - rotation(number)) % kinds;
  }

  Kind kind = Kind::sweep;
  std::uint64_t number = 0;  // among the seeds of its kind, from 0

 private:
  static constexpr std::uint64_t rotation(std::uint64_t number) noexcept {
    constexpr std::uint64_t salt = 31'111;  // it shares 100 seeds well among up to 13 shards
    return mix64(number * salt) % kinds;
  }
};

}  // namespace piccolo
