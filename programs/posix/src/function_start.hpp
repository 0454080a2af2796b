#pragma once

// How an `Executable` says that it starts a function of this program, and when that cannot work.
// This is apart from function_node.cpp, which only the programs with such functions may link.

#include "piccolo/posix/executable.hpp"

namespace piccolo::posix {

// Its value is the number of the function's parameters, and then its offset from `start_function`.
inline constexpr const char* function_variable = "PICCOLO_FUNCTION_NODE";

// Throws `os::UnsupportedBuild` if it starts a function, and this program has a sanitizer that
// reserves memory at fixed addresses. The function's copy of the sanitizer would need the same
// addresses in the same real process.
void refuse_sanitized_function(const Executable& what);

// The same refusal for MemorySanitizer, with the exit code 2. Call it before `main`, because that
// sanitizer takes the first data from an uninstrumented library for a bug, long before any world
// is built.
void exit_under_memory_sanitizer() noexcept;

}  // namespace piccolo::posix
