#pragma once

// For programs with a default command: lets options stand anywhere on the command line.

#include <string>
#include <vector>

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::sim {

// Moves the name of the command before all options, or puts `by_default` there if there is none.
// `arguments` begins with the name of the program. Throws UsageError.
std::vector<std::string> with_command_first(const args::Command& app,
                                            std::vector<std::string> arguments,
                                            const std::string& by_default);

}  // namespace piccolo::sim
