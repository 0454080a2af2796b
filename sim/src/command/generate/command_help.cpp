#include "piccolo/sim/detail/command_help.hpp"

#include <fmt/format.h>

#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::sim {
namespace {

std::string example_footer(std::string_view program, std::string_view examples) {
  std::string footer = examples.contains('\n') ? "Examples:" : "Example:";
  std::istringstream lines{std::string(examples)};
  for (std::string line; std::getline(lines, line);)
    footer += fmt::format("\n  {} {}", program, line);
  return footer;
}

}  // namespace
}  // namespace piccolo::sim

void piccolo::detail::describe_commands(CLI::App& app, std::string_view program,
                                        std::span<const CommandHelp> table) {
  args::Command& root = args::Command::of(app);
  std::vector<std::string> order;
  for (const CommandHelp& each : table) {
    args::Command* command = &root;
    std::istringstream words{std::string(each.command)};
    for (std::string word; command != nullptr && words >> word;)
      command = command->find_subcommand(word);
    // Programs can share a table without having all of its commands.
    if (command == nullptr) continue;
    command->use_help_layout();
    if (!each.group.empty()) command->group(std::string(each.group));
    if (!each.examples.empty()) {
      std::string notes = command->get_footer();
      if (notes.starts_with("Example")) notes.clear();  // those of an earlier table
      command->footer(sim::example_footer(program, each.examples) +
                      (notes.empty() ? "" : "\n\n" + notes));
    }
    std::istringstream options{std::string(each.main_options)};
    for (std::string name; options >> name;) command->help_layout().main_options.push_back(name);
    if (command->get_parent() == &root) order.emplace_back(each.command);
  }
  root.use_help_layout();
  root.help_layout().command_order = std::move(order);
}

void piccolo::detail::describe_commands_later(CLI::App& app, std::string_view program,
                                              std::span<const CommandHelp> table) {
  args::Command::of(app).preparse_callback(
      [&app, program, table] { describe_commands(app, program, table); });
}
