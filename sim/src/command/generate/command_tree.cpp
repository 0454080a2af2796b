#include "command/generate/command_tree.hpp"

#include <algorithm>
#include <sstream>
#include <string_view>
#include <utility>

namespace piccolo::sim {
namespace {

// From a footer that begins with "Example:" or "Examples:". A backslash continues a line.
std::vector<std::string> examples_of(const args::Command& command) {
  std::vector<std::string> examples;
  std::istringstream lines(command.get_footer());
  std::string line;
  if (!std::getline(lines, line) || !line.starts_with("Example")) return examples;
  while (std::getline(lines, line) && line.starts_with("  ")) {
    if (!examples.empty() && examples.back().ends_with('\\')) {
      examples.back() += "\n" + line.substr(2);
    } else {
      examples.push_back(line.substr(2));
    }
  }
  return examples;
}

// That in "...; starts `PROGRAM`", or else PROGRAM-COMMAND.
std::string external_program(const args::Command& command, const std::string& path) {
  constexpr std::string_view marker = "; starts `";
  const std::string about = command.get_description();
  const std::size_t at = about.rfind(marker);
  if (at == std::string::npos || !about.ends_with('`'))
    return command.get_parent()->get_name() + "-" + path.substr(1);
  return about.substr(at + marker.size(), about.size() - at - marker.size() - 1);
}

void add_command_specs(const args::Command& app, const std::string& path,
                       std::vector<CommandSpec>& tree) {
  CommandSpec spec;
  spec.path = path;
  spec.examples = examples_of(app);
  spec.about = app.get_description();
  if (app.is_prefix_command() && app.get_parent() != nullptr)
    spec.external = external_program(app, path);
  for (const args::Option* const option : app.get_options()) {
    if (option->is_hidden()) continue;
    (option->names().empty() ? spec.positionals : spec.options).push_back(option_spec(*option));
  }
  std::vector<args::Command*> below = app.subcommands();
  std::erase_if(below, [](const args::Command* each) { return each->get_group().empty(); });
  for (const args::Command* const each : below)
    spec.commands.push_back({{each->get_name()}, {}, {}, each->get_description()});
  tree.push_back(std::move(spec));
  for (const args::Command* const each : below)
    add_command_specs(*each, path + " " + each->get_name(), tree);
}

}  // namespace

OptionSpec option_spec(const args::Option& option) {
  OptionSpec spec;
  spec.names = option.names();
  spec.about = option.get_description();
  std::ranges::replace(spec.about, '\n', ' ');
  if (!option.takes_value()) return spec;
  // After a colon, CLI11 describes the validator.
  const std::string type = option.get_type_name();
  const bool has_validator = type.contains(' ');
  spec.value = has_validator ? type.substr(0, type.find(':')) : type;
  if (option.get_default_str() != "none") spec.default_value = option.get_default_str();
  if (spec.names.empty()) {
    const bool repeats = option.takes_many_values();
    const std::string name = option.positional_name() + (repeats ? "..." : "");
    spec.names.push_back(option.is_required() ? name : "[" + name + "]");
  } else if (spec.value.empty()) {
    spec.value = "VALUE";
  }
  return spec;
}

std::vector<CommandSpec> command_tree(const args::Command& app) {
  std::vector<CommandSpec> tree;
  add_command_specs(app, "", tree);
  return tree;
}

}  // namespace piccolo::sim
