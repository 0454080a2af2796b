#pragma once

// Recognises a text whose characters may be escaped: for JSON, TOML, C, XML, a URL or a shell, and
// for several of these at once.

#include <cstddef>
#include <string>
#include <string_view>

namespace piccolo::sim {

inline constexpr std::string_view escape_starts = "\\%&";

// Of ASCII. No format escapes these.
constexpr bool is_letter_or_digit(char each) noexcept {
  return (each >= '0' && each <= '9') || (each >= 'a' && each <= 'z') ||
         (each >= 'A' && each <= 'Z');
}

// Whether no letter or digit continues this range of the text, and no number has it as a fraction.
bool is_own_word(std::string_view text, std::size_t begin, std::size_t end);

// Decodes the escapes that begin with one of these characters: `%`, `+`, `&` or a backslash.
std::string without_escapes(std::string_view text, std::string_view starts);

struct Spelling {
  std::size_t end = 0;    // in the text
  std::size_t bytes = 0;  // of what was wanted; 0 if the text does not have it
};

// How the text spells `wanted` from `at` on: all of it, or its start, if `...` cuts that off.
Spelling spelling_at(std::string_view text, std::size_t at, std::string_view wanted);

}  // namespace piccolo::sim
