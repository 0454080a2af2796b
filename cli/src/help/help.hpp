#pragma once

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::cli {

inline constexpr const char* program_description =
    "Piccolo finds bugs in distributed programs with a deterministic simulator.\n"
    "It runs your unmodified programs under crashes, power losses and network faults, and can\n"
    "replay and shrink each failure. It also includes a replicated store that is tested this way.";

// Gives each command of `piccolo` its group, examples and main options.
void add_help(args::Command& app);

}  // namespace piccolo::cli
