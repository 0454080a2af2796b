#pragma once

#include <string>
#include <vector>

#include "command/generate/command_tree.hpp"
#include "piccolo/sim/run.hpp"

namespace piccolo::sim {

// The commands and their options as one line of JSON, for generators of documentation.
std::string tree_json(const Application& program, const std::vector<CommandSpec>& tree);

}  // namespace piccolo::sim
