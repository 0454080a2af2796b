#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "keyspace/table.hpp"

namespace piccolo::store {

// The keys are divided by the first bits of their hashes without a seed, so that SCAN finds them in
// the same order on every member. A table stays small: with 50 million
// keys, each has 12,000, and a larger one is built in about a millisecond.
using Tables = std::vector<Table>;  // their number is a power of two

inline std::size_t table_of(std::uint64_t hash, const Tables& tables) noexcept {
  return (hash >> 32) * tables.size() >> 32;
}

}  // namespace piccolo::store
