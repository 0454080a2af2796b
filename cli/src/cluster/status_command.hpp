#pragma once

// `piccolo status`: shows the members of a store.

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::cli {

void add_status_command(args::Command& app, int& exit_code, const char* name = "status");

}  // namespace piccolo::cli
