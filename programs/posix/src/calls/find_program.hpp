#pragma once

// Finds the ELF file that runs a program or a script, and fails where execve(2) does.

#include "process/process.hpp"

namespace piccolo::posix {

// For a script, `program` becomes the command that runs its interpreter. Its path becomes absolute.
OrErrno<ExecutableFile> find_program(const Caller& caller, StartInfo& program);

// The same for a path that is already resolved. `loses_path`: it is that of a descriptor that is
// about to be closed, so an interpreter could not open the file.
OrErrno<ExecutableFile> find_program(const Caller& caller, DentryPtr file, StartInfo& program,
                                     bool loses_path);

}  // namespace piccolo::posix
