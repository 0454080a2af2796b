#pragma once

// Helpers for the texts of messages.

#include <cstddef>
#include <string>
#include <string_view>

namespace piccolo::sim::traffic {

inline bool is_digit(char c) noexcept { return c >= '0' && c <= '9'; }
inline bool is_alphanumeric(char c) noexcept {
  return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}
std::string lower_case(std::string_view text);

// Whether it is UTF-8 without control characters other than tabs and line ends. With `is_cut`, the
// last character may be incomplete.
bool is_text(std::string_view bytes, bool is_cut = false);
// The first offset from `at` on that is not inside a character of UTF-8.
std::size_t character_start(std::string_view text, std::size_t at) noexcept;
// With one space for each run of white space, and none at the ends.
std::string on_one_line(std::string_view text);
// One printable line. It has at most so many of the bytes, and "..." in place of the middle ones.
std::string shortened(std::string_view text, std::size_t bytes_max);
std::string size_text(std::size_t bytes);  // "<12 bytes>"

}  // namespace piccolo::sim::traffic
