#pragma once

// `piccolo backup`: saves all data of a running store in a file.

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::cli {

void add_backup_command(args::Command& app, int& exit_code);

}  // namespace piccolo::cli
