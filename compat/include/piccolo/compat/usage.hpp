#pragma once

// Deprecated names of piccolo/sim/usage.hpp, which includes this file.

#include <optional>
#include <string>
#include <string_view>

#include "piccolo/sim/usage.hpp"

namespace piccolo {

// As in piccolo/config/printable.hpp and quantities.hpp, which a user of `sim` may not see.
std::string one_line(std::string_view text);
std::optional<unsigned> parse_number(std::string_view text, unsigned low, unsigned high) noexcept;

}  // namespace piccolo

namespace piccolo::sim {

[[deprecated("use exit_passed")]] inline constexpr int exit_held = exit_passed;
[[deprecated("use exit_failed")]] inline constexpr int exit_broke = exit_failed;
[[deprecated("use exit_not_tested")]] inline constexpr int exit_toothless = exit_not_tested;

// Without a warning: deprecated functions would hide those of `piccolo` from all code in `sim`.
using piccolo::one_line;
using piccolo::parse_number;

}  // namespace piccolo::sim
