#pragma once

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::cli {

inline constexpr const char* program_description =
    "Piccolo is a C++ networking framework with a deterministic simulator.\n"
    "The same code runs on a real network, or under simulated crashes, power losses and network\n"
    "faults, where each failure can be replayed and shrunk. The simulator also tests unchanged\n"
    "Linux programs. A replicated store is built with the framework, and tested this way.";

// Gives each command of `piccolo` its group, examples and main options.
void add_help(args::Command& app);

}  // namespace piccolo::cli
