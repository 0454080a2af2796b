#pragma once

// The lines of docs/reference/checks.md, except `@fail`: a keyword and its fields.

#include <compare>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace piccolo::programs {

inline constexpr std::size_t check_name_bytes_max = 200;

struct CheckLine {
  enum class Kind : std::uint8_t {
    acked,
    has,
    rises,
    enter,
    leave,
    call,
    returned,
    failed,
    reached,
    once,
    same,
    begin,
    end
  };
  Kind kind = Kind::acked;
  // Without their quotes, and as many as the kind needs. The first is the NAME or the ID.
  std::vector<std::string> fields;
};

// "@fail", "@acked" and so on.
const std::vector<std::string_view>& check_keywords();

// The part of a line from its `@` on, without colours; nothing unless it begins with `@` and a
// letter. As on a terminal, a carriage return begins a line.
std::optional<std::string> check_text_of(std::string_view line);

// `text` is from `check_text_of`. An error has the cause and the fix, and is safe to print.
std::expected<CheckLine, std::string> parse_check_line(std::string_view text);

// The first keyword that occurs anywhere in the line and is followed by a space, such as "@acked".
// Source code such as `print("@acked` has none.
std::optional<std::string_view> keyword_inside(std::string_view line) noexcept;

// Compares the numbers of two `@rises` lines. No digit is lost.
std::strong_ordering compare_numbers(std::string_view one, std::string_view other) noexcept;

}  // namespace piccolo::programs
