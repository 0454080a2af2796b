#include "piccolo/sim/detail/command_help.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "command/generate/command_tree.hpp"

namespace piccolo::sim {
namespace {

// "  NAME   text", with the text wrapped at spaces, or at the commas of a long list.
std::string help_row(const std::string& name, std::string_view text, std::size_t column) {
  constexpr std::size_t line_width = 100;
  const std::size_t width = line_width - column;
  const std::string indent = "\n" + std::string(column, ' ');
  std::string row = "  " + name;
  row += row.size() < column ? std::string(column - row.size(), ' ') : indent;
  while (text.size() > width) {
    std::size_t end = text.rfind(' ', width);
    if (end == std::string_view::npos) end = text.rfind(',', width - 1);
    if (end == std::string_view::npos) break;
    row.append(text.substr(0, text[end] == ',' ? end + 1 : end)).append(indent);
    text.remove_prefix(end + 1);
  }
  return row.append(text).append("\n");
}

class HelpFormatter final : public CLI::Formatter {
 public:
  explicit HelpFormatter(std::vector<std::string> order) : order_(std::move(order)) {
    label("SUBCOMMAND", "COMMAND");
    label("Positionals", "Arguments");
  }

  std::string make_help(const CLI::App* app, std::string name,
                        CLI::AppFormatMode mode) const override {
    if (mode != CLI::AppFormatMode::Normal) return Formatter::make_help(app, name, mode);
    std::string text =
        fmt::format("{}\n\n{}{}{}{}\n{}\n", app->get_description(), make_usage(app, name),
                    make_positionals(app), make_subcommands(app, mode), make_groups(app, mode),
                    app->get_footer());
    while (text.contains("\n\n\n")) text.erase(text.find("\n\n\n"), 1);
    return text;
  }

  std::string make_subcommands(const CLI::App* app, CLI::AppFormatMode /*mode*/) const override {
    auto commands = app->get_subcommands([this](const CLI::App* each) {
      return !each->get_group().empty() && std::ranges::count(order_, each->get_name()) == 0;
    });
    for (const std::string& name : order_) commands.push_back(app->get_subcommand(name));
    std::string text;
    std::string group;
    for (const CLI::App* const each : commands) {
      if (std::exchange(group, each->get_group()) != each->get_group())
        text += "\n" + group + ":\n";
      const bool is_option_group = each->get_name().empty();
      text += is_option_group ? make_groups(each, CLI::AppFormatMode::Sub)
                              : help_row(each->get_name(), each->get_description(), 14);
    }
    return text;
  }

  std::string make_option(const CLI::Option* option, bool is_positional) const override {
    const OptionSpec spec = option_spec(*option);
    std::string about = spec.about;
    if (!spec.default_value.empty()) about += " (default: " + spec.default_value + ")";
    if (option->get_required() && !is_positional) about += " (required)";
    return help_row(make_option_name(option, is_positional) + " " + spec.value, about, 28);
  }

 private:
  std::vector<std::string> order_;
};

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
  std::vector<std::string> order;
  for (const CommandHelp& each : table) {
    // Programs can share a table without having all of its commands.
    const auto has_name = [&each](const CLI::App* own) { return own->get_name() == each.command; };
    if (!each.command.empty() && !each.command.contains(' ') &&
        std::as_const(app).get_subcommands(has_name).empty())
      continue;
    CLI::App* command = &app;
    std::istringstream words{std::string(each.command)};
    for (std::string word; words >> word;) command = command->get_subcommand(word);
    command->formatter(std::make_shared<sim::HelpFormatter>(std::vector<std::string>()));
    if (!each.group.empty()) command->group(std::string(each.group));
    if (!each.examples.empty()) {
      const std::string notes = command->get_footer();
      command->footer(sim::example_footer(program, each.examples) +
                      (notes.empty() ? "" : "\n\n" + notes));
    }
    if (command->get_parent() == &app) order.emplace_back(each.command);
  }
  app.formatter(std::make_shared<sim::HelpFormatter>(std::move(order)));
}

void piccolo::detail::describe_commands_later(CLI::App& app, std::string_view program,
                                              std::span<const CommandHelp> table) {
  app.preparse_callback(
      [&app, program, table](std::size_t) { describe_commands(app, program, table); });
}
