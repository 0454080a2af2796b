#pragma once

// Runs a check on every state that a crash of a command can leave (docs/guide/crash-test.md).

#include "options.hpp"

namespace piccolo::programs::crash_test {

// Prints the report, and returns the exit code. Throws `UsageError`.
int run(const Options& options);

}  // namespace piccolo::programs::crash_test
