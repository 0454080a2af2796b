#pragma once

// Scripts that complete commands and options. Everything else is completed as a file name.

#include <string>
#include <vector>

#include "command/generate/command_tree.hpp"
#include "piccolo/sim/run.hpp"

namespace piccolo::sim {

std::string bash_completion(const Application& program, const std::vector<CommandSpec>& tree);
std::string zsh_completion(const Application& program, const std::vector<CommandSpec>& tree);
std::string fish_completion(const Application& program, const std::vector<CommandSpec>& tree);

}  // namespace piccolo::sim
