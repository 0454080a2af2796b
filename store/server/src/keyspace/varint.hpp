#pragma once

// Numbers with 7 bits in each byte, lowest first. All bytes but the last have the highest bit set.

#include <cstddef>
#include <cstdint>

namespace piccolo::store::varint {

constexpr int digit_bits = 7;
constexpr unsigned char more_digits = 1U << digit_bits;
constexpr std::size_t longest = 10;

inline std::size_t length_of(std::uint64_t number) noexcept {
  std::size_t length = 1;
  while (number >= more_digits) {
    number >>= digit_bits;
    ++length;
  }
  return length;
}

// Returns the end of the number.
inline char* write(char* at, std::uint64_t number) noexcept {
  while (number >= more_digits) {
    *at++ = static_cast<char>(number | more_digits);
    number >>= digit_bits;
  }
  *at++ = static_cast<char>(number);
  return at;
}

// Moves `at` past the number, which must be complete.
inline std::uint64_t read(const char*& at) noexcept {
  std::uint64_t number = 0;
  for (int shift = 0;; shift += digit_bits) {
    const auto digit = static_cast<unsigned char>(*at++);
    number |= std::uint64_t{digit & (more_digits - 1U)} << shift;
    if (digit < more_digits) return number;
  }
}

}  // namespace piccolo::store::varint
