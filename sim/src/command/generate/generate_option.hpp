#pragma once

#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/run.hpp"

namespace piccolo::sim {

// Adds `--generate FORMAT`, which prints the man page or a shell completion and ends the program.
void add_generate_option(args::Command& app, const Application& program);

}  // namespace piccolo::sim
