#pragma once

// What the store adds to the program. In a build without it, these say what to install.

#include <string>

#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::cli {

sim::WorldDescription world_of_store();
void add_store_commands(args::Command& app, int& exit_code, const std::string& called);

}  // namespace piccolo::cli
