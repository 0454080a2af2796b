#pragma once

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::cli {

// `piccolo example`: copies an installed example into the working directory, or lists them all.
void add_example_command(args::Command& app, int& exit_code);

}  // namespace piccolo::cli
