#pragma once

// `piccolo node`: runs one node on a real network.

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::cli {

void add_node_command(args::Command& app, int& exit_code);

}  // namespace piccolo::cli
