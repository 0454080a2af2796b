#pragma once

// Describes this executable in such a way that a start of it calls a function in place of `main`.
// function_node.hpp has the rules and the errors.

#include "piccolo/posix/executable.hpp"

namespace piccolo::posix::detail {

Executable function_executable(int (*function)(), Executable how);
Executable function_executable(int (*function)(int argc, char** argv), Executable how);

}  // namespace piccolo::posix::detail
