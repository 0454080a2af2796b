#pragma once

// Finds the program that a shell would start for a command.

#include <expected>
#include <span>
#include <string>

#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::posix {

// `words`: as in `ProgramCommand`. The error is one line that says why the program cannot start,
// and the fix.
std::expected<Executable, std::string> find_executable(std::span<const std::string> words,
                                                       const sim::Programs& programs);

}  // namespace piccolo::posix
