#pragma once

// The line with which a client fails a seed: `@fail NAME: text`.

#include <optional>
#include <string>
#include <string_view>

namespace piccolo::programs {

// Both are safe to print, and cut off if they are long.
struct FailLine {
  std::string name;  // never empty
  std::string text;
};

// Each line whose first word is `@fail` is one, so that a mistake in the rest hides no failure.
// As on a terminal, colours are no text, and a carriage return begins a line.
std::optional<FailLine> parse_fail_line(std::string_view line);

// Without the ANSI control sequences, such as "ESC [ 31 m".
std::string without_colours(std::string_view line);

// Without spaces, tabs and carriage returns at its ends.
std::string_view without_blanks(std::string_view text) noexcept;

}  // namespace piccolo::programs
