#pragma once

#include <CLI/CLI.hpp>

#include "piccolo/sim/run.hpp"

namespace piccolo::sim {

// Adds `--generate FORMAT`, which prints the man page or a shell completion and ends the program.
void add_generate_option(CLI::App& app, const Application& program);

}  // namespace piccolo::sim
