#pragma once

#include <cstdint>
#include <string_view>

namespace piccolo::store {

// XXH3: the same on every machine.
std::uint64_t hash_of(std::string_view bytes, std::uint64_t seed) noexcept;

// Adds a number to a hash, with the finaliser of SplitMix64.
constexpr std::uint64_t mixed(std::uint64_t hash, std::uint64_t number) noexcept {
  hash += (number + 1) * 0x9e37'79b9'7f4a'7c15;
  hash = (hash ^ hash >> 30U) * 0xbf58'476d'1ce4'e5b9;
  hash = (hash ^ hash >> 27U) * 0x94d0'49bb'1331'11eb;
  return hash ^ hash >> 31U;
}

}  // namespace piccolo::store
