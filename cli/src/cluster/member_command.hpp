#pragma once

// `piccolo member`: changes the members of a running store, or their leader.

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::cli {

void add_member_command(args::Command& app, int& exit_code);

}  // namespace piccolo::cli
