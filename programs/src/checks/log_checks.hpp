#pragma once

// The key `log_checks`, which turns the lines of a node into those of checks.

#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "fail_line.hpp"
#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

// What is wrong with its check, and the fix; empty if nothing is. `$N` can stand for any field.
std::string problem_with(const sim::ProgramSection::LogCheck& rule);

// The check for a line that matches: `@fail`, or the text of another one. A group stays within its
// field, whatever text it has. Throws `std::runtime_error` if the pattern takes too long.
using LoggedCheck = std::variant<FailLine, std::string>;
std::optional<LoggedCheck> check_for(std::string_view line,
                                     const sim::ProgramSection::LogCheck& rule);

}  // namespace piccolo::programs
