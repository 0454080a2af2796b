#pragma once

// Helpers for the texts of messages.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace piccolo::sim::traffic {

inline bool is_digit(char c) noexcept { return c >= '0' && c <= '9'; }
inline bool is_alphanumeric(char c) noexcept {
  return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}
std::string lower_case(std::string_view text);

// Unsigned, of up to 8 bytes.
inline std::uint64_t big_endian_number(std::string_view bytes) noexcept {
  std::uint64_t number = 0;
  for (const char c : bytes) number = number << 8U | static_cast<unsigned char>(c);
  return number;
}
inline std::uint64_t little_endian_number(std::string_view bytes) noexcept {
  std::uint64_t number = 0;
  for (std::size_t at = bytes.size(); at-- > 0;)
    number = number << 8U | static_cast<unsigned char>(bytes[at]);
  return number;
}

// Whether it is UTF-8 without control characters other than tabs and line ends. With `is_cut`, the
// last character may be incomplete.
bool is_text(std::string_view bytes, bool is_cut = false);
// The first offset from `at` on that is not inside a character of UTF-8.
std::size_t character_start(std::string_view text, std::size_t at) noexcept;
// With one space for each run of white space, and none at the ends.
std::string on_one_line(std::string_view text);
// One printable line. It has at most so many of the bytes, and "..." in place of the middle ones.
std::string shortened(std::string_view text, std::size_t bytes_max);
// An IEEE 754 number of 4 or 8 bytes, in little-endian order.
std::string real_number_text(std::string_view bytes);
std::string size_text(std::size_t bytes);  // "<12 bytes>"

}  // namespace piccolo::sim::traffic
