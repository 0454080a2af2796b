#pragma once

// Parsing and error messages, for all commands.

#include <string>
#include <string_view>
#include <vector>

#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/console.hpp"

namespace piccolo::sim {

// Parses the arguments and runs the chosen command. Writes help and version to standard output, and
// an error as one line to standard error. Returns `exit_code`, which the command sets, or the code
// of the error. `arguments` are those of `main`; `default_command` is as in `Application`.
int run_commands(args::Command& app, std::vector<std::string> arguments,
                 const std::string& default_command, const int& exit_code);

}  // namespace piccolo::sim
