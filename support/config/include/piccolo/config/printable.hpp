#pragma once

// Makes text from outside safe to print: escapes control characters, and bytes that are not valid
// UTF-8, because terminals interpret some of them.

#include <cstddef>
#include <string>
#include <string_view>

namespace piccolo {

// One line: newlines are escaped, too. Text with more than `characters_max` characters is cut off
// and ends in "...".
std::string printable(std::string_view text, std::size_t characters_max = 60);
// The same without a limit.
std::string one_line(std::string_view text);
// The same for several lines: newlines are kept.
std::string printable_lines(std::string_view text);

// True if `printable` would escape a part of the text.
bool has_control_characters(std::string_view text) noexcept;

}  // namespace piccolo
