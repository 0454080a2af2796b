#pragma once

// The command line of `crash-test`.

#include <span>

#include "piccolo/sim/run.hpp"

namespace piccolo::programs::crash_test {

// `arguments` are those of `main`.
void add_command(CLI::App& app, int& exit_code, std::span<char*> arguments);

}  // namespace piccolo::programs::crash_test
