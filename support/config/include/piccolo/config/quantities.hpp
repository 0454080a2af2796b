#pragma once

// Parses and prints numbers, percentages and sizes. Uses integers only.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace piccolo {

// Parses the whole text as a number from `low` to `high`; no sign, no blanks.
std::optional<unsigned> parse_number(std::string_view text, unsigned low, unsigned high) noexcept;

// Parses a percentage up to 100, without the percent sign and with at most four digits after the
// point, such as "12.5". Returns parts per million.
std::optional<std::uint32_t> parse_percentage(std::string_view text);
std::string format_percentage(std::uint32_t ppm);

// Parses "256KiB" or "1.5MB": a number and one of B, kB, MB, GB (powers of 1000), KiB, MiB, GiB
// (powers of 1024). The result must be a whole number of bytes, up to 2^63 - 1.
std::optional<std::uint64_t> parse_size(std::string_view text);
std::string format_size(std::uint64_t bytes);

}  // namespace piccolo
