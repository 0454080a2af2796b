#pragma once

// The lines of docs/reference/checks.md, except `@fail`: a keyword and its fields.

#include <cstddef>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "check_table.hpp"

namespace piccolo::programs {

inline constexpr std::size_t check_name_bytes_max = 200;

struct CheckLine {
  const CheckRow* row = nullptr;
  std::vector<std::string> fields;  // as in `CheckFields`
};

// "@fail", "@acked" and so on.
const std::vector<std::string_view>& check_keywords();

// The part of a line from its `@` on, without colours; nothing unless it begins with `@` and a
// letter. As on a terminal, a carriage return begins a line.
std::optional<std::string> check_text_of(std::string_view line);

// Without their quotes. Nothing if a field begins with a quote, but does not end with one.
std::optional<std::vector<std::string>> split_fields(std::string_view text);

// `text` is from `check_text_of`. An error has the cause and the fix, and is safe to print.
std::expected<CheckLine, std::string> parse_check_line(std::string_view text);

// The first keyword that occurs anywhere in the line and is followed by a space, such as "@acked".
// Source code such as `print("@acked` has none.
std::optional<std::string_view> keyword_inside(std::string_view line) noexcept;

}  // namespace piccolo::programs
