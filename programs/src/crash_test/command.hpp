#pragma once

// The command line of `crash-test`.

#include <span>

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::programs::crash_test {

// `arguments` are those of `main`.
void add_command(args::Command& app, int& exit_code, std::span<char*> arguments);

}  // namespace piccolo::programs::crash_test
