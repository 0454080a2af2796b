#pragma once

// The options -f, --node, --client and --stress, for worlds that run existing programs.

#include <optional>
#include <string>
#include <vector>

#include "command/command_extension.hpp"
#include "piccolo/sim/detail/args.hpp"

namespace piccolo::programs {

// The values as typed.
struct ProgramFlags {
  explicit ProgramFlags(sim::ExtensionFlags typed);

  std::optional<std::string> file;
  std::optional<std::string> stress;
  std::vector<std::string> nodes;
  std::vector<std::string> clients;
};

inline constexpr const char* default_program_file = "piccolo.toml";

// `group`: the heading in the help; empty hides the options.
void add_program_flags(args::Command& command, sim::ExtensionFlags& flags,
                       const std::string& group);

}  // namespace piccolo::programs
