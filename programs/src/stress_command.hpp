#pragma once

// `stress [COMMAND] [OPTION...] -- PROGRAM [ARGUMENT...]` is short for the same words with
// `--stress 'PROGRAM ARGUMENT...'`.

#include <string>
#include <vector>

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::programs {

// The words after `stress`, in the long form. Empty if they name nothing to run.
std::vector<std::string> expand_stress(std::vector<std::string> words);

// For the help, and for words that `expand_stress` has left alone.
void add_stress_command(args::Command& app);

}  // namespace piccolo::programs
