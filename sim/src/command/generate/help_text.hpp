#pragma once

// The text of `--help` and `--help-all`.

#include <cstdint>
#include <string>

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::sim {

enum class HelpKind : std::uint8_t { main, all };

// `usage` is the line "Usage: ...".
std::string help_text(const args::Command& command, const std::string& usage, HelpKind kind);

// Adds `--help-all` to `command` and to all commands below it, unless the name is taken.
void add_help_all_flags(args::Command& command);

}  // namespace piccolo::sim
