#pragma once

// The commands and options of a program as plain data, for its man page and shell completions.

#include <string>
#include <vector>

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::sim {

struct OptionSpec {
  std::vector<std::string> names;  // "-o", "--output"; or the name of a positional argument
  std::string value;               // "FILE"; empty for a flag
  std::string default_value;
  std::string about;
};

struct CommandSpec {
  std::string path;  // the words after the program's name, each after a space: " member add"
  std::string about;
  std::vector<std::string> examples;  // commands for a shell
  std::vector<OptionSpec> positionals;
  std::vector<OptionSpec> options;
  std::vector<OptionSpec> commands;  // those directly below, each with its one name
  // The program to which it passes its arguments, as `piccolo run` does; empty if there is none.
  std::string external;
};

OptionSpec option_spec(const args::Option& option);

// `app` itself, then all commands below it in the order of `--help`. What `--help-all` hides is
// left out.
std::vector<CommandSpec> command_tree(const args::Command& app);

}  // namespace piccolo::sim
