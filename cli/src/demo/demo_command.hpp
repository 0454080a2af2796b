#pragma once

// `piccolo demo`: three nodes of the store on this machine, to try it.

#include <string>

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::cli {

// `program`: how the user has called this program.
void add_demo_command(args::Command& app, int& exit_code, const std::string& program);

}  // namespace piccolo::cli
