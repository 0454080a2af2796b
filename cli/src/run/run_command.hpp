#pragma once

// run, crash-test: replace this process by `piccolo-run`. That is a program of its own, so that the
// one that runs a store contains no simulated kernel.

#include <span>

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::cli {

// `arguments`: those of `main`. Everything after the name of the command is passed on unchanged.
void add_run_command(args::Command& app, std::span<char*> arguments);

}  // namespace piccolo::cli
