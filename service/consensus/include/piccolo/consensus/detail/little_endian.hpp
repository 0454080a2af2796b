#pragma once

#include <bit>
#include <concepts>

namespace piccolo::consensus::link {

// Converts from or to little-endian.
template <std::unsigned_integral T>
constexpr T little_endian(T value) noexcept {
  if constexpr (std::endian::native == std::endian::big) return std::byteswap(value);
  return value;
}

}  // namespace piccolo::consensus::link
