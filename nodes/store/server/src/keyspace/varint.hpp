#pragma once

// Numbers with 7 bits in each byte, lowest first. All bytes but the last have the highest bit set.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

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

inline void append(std::string& to, std::uint64_t number) {
  for (; number >= more_digits; number >>= digit_bits)
    to += static_cast<char>(number | more_digits);
  to += static_cast<char>(number);
}

// Removes a number from bytes that may end too early.
inline bool take(std::string_view& bytes, std::uint64_t& number) noexcept {
  const auto is_last = [](char digit) { return static_cast<unsigned char>(digit) < more_digits; };
  if (std::ranges::none_of(bytes.substr(0, longest), is_last)) return false;
  const char* at = bytes.data();
  number = read(at);
  bytes.remove_prefix(static_cast<std::size_t>(at - bytes.data()));
  return true;
}

}  // namespace piccolo::store::varint
