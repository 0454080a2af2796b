#pragma once

// Finds the ELF file that runs a program or a script, as execve(2) does.

#include <cstdint>

#include "process/process.hpp"

namespace piccolo::posix {

// Returns 0 if the file can be run, or a negative errno. For a script, `program` becomes the
// command that runs its interpreter. Throws std::runtime_error for a file that the simulation has
// written.
std::int64_t find_program(const Process& process, StartInfo& program);

}  // namespace piccolo::posix
