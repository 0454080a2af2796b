#pragma once

#include <string>
#include <vector>

#include "command/generate/command_tree.hpp"
#include "piccolo/sim/run.hpp"

namespace piccolo::sim {

// One page of section 1, in roff, for all commands.
std::string man_page(const Application& program, const std::vector<CommandSpec>& tree);

}  // namespace piccolo::sim
