#pragma once

// The groups, examples and main options of commands, for `--help`, man pages and the reference.

#include <span>
#include <string_view>

namespace CLI {
class App;
}

namespace piccolo::detail {

struct CommandHelp {
  std::string_view command;  // "member add"; empty for the program itself
  std::string_view group;    // the heading under which it is listed; empty keeps it
  // One on each line, without the name of the program. Empty keeps those that the command has.
  std::string_view examples = {};
  // Adds to the options that `--help` lists: "--seeds --out". Only `--help-all` lists the others.
  // If a command has no such options, `--help` lists all.
  std::string_view main_options = {};
};

// `app` is that of an `AddCommand`. Its help lists the commands in the order of the table, after
// any others. Each example begins with `program`.
void describe_commands(CLI::App& app, std::string_view program, std::span<const CommandHelp> table);
// The same for an `AddCommand`, which is called before the simulator adds its commands: it takes
// effect when parsing begins. `program` and `table` must live until then.
void describe_commands_later(CLI::App& app, std::string_view program,
                             std::span<const CommandHelp> table);

}  // namespace piccolo::detail
