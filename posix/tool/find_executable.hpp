#pragma once

// Finds the program that a shell would start for a command.

#include <expected>
#include <string>

#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::posix {

// The error is one line that says why the program cannot start, and the fix.
std::expected<Executable, std::string> find_executable(const sim::ProgramCommand& command);

}  // namespace piccolo::posix
