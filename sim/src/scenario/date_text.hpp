#pragma once

// The value of the key `date`.

#include <chrono>
#include <expected>
#include <string>
#include <string_view>

#include "piccolo/core/time.hpp"

namespace piccolo::sim {

// Reads "2027-03-01", "2027-03-01 12:30", or a time of RFC 3339. Without an offset, it is in UTC.
// The error says what to write instead.
std::expected<WallTime, std::string> parse_date(std::string_view text);

// As a value of TOML: "2027-03-01" for midnight, and otherwise "2027-03-01T12:30:00Z".
std::string format_date(std::chrono::sys_seconds time, Duration fraction = {});
std::string format_date(WallTime time);

}  // namespace piccolo::sim
