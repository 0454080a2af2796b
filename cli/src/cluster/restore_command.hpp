#pragma once

// `piccolo restore`: begins a new store with the data of a backup.

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::cli {

void add_restore_command(args::Command& app, int& exit_code);

}  // namespace piccolo::cli
