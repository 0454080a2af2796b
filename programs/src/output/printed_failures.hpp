#pragma once

// Finds the failures in what a test program has printed. CTest records only that output, in which
// the reports of a test framework stand between the lines of the program's own log.

#include <span>

#include "message_lines.hpp"

namespace piccolo::programs {

// The message of each failure that GoogleTest, Catch2, doctest, Boost.Test, `assert`, an uncaught
// C++ exception, a Rust panic or a line that begins with `FAIL:` reports. It is empty if there is
// none.
Messages printed_failures(const TextLines& lines);

// The message of each Rust panic, with the line that names its thread.
Messages rust_panics(const TextLines& lines);

// The lines are those that follow Catch2's `FAILED:`.
std::string message_of_catch2(std::span<const std::string_view> lines);

}  // namespace piccolo::programs
