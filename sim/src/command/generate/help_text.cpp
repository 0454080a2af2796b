#include "command/generate/help_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "command/generate/command_tree.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t command_text_column = 14;
constexpr std::size_t option_text_column = 28;
constexpr const char* help_all_flag = "--help-all";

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

// The short help has only the first line of an option's description.
std::string option_row(const args::Option& option, const std::string& name, bool is_positional,
                       HelpKind kind = HelpKind::all) {
  const OptionSpec spec = option_spec(option);
  std::string about = spec.about;
  if (kind == HelpKind::main) about = about.substr(0, option.get_description().find('\n'));
  if (!spec.default_value.empty()) about += " (default: " + spec.default_value + ")";
  if (option.is_required() && !is_positional) about += " (required)";
  return help_row(name + " " + spec.value, about, option_text_column);
}

std::string argument_list(const args::Command& command) {
  std::string rows;
  for (const args::Option* const option : command.get_options()) {
    const std::string name = option->positional_name();
    if (!option->is_hidden() && !name.empty()) rows += option_row(*option, name, true);
  }
  return rows.empty() ? rows : "\nArguments:\n" + rows;
}

// Lists the options of commands under their headings, and counts those that it leaves out.
class OptionLister {
 public:
  explicit OptionLister(HelpKind kind) : kind_(kind) {}

  std::string list(const args::Command& command, bool with_help_flags,
                   const std::string& first_heading = "Options") {
    std::vector<std::pair<std::string, std::string>> groups;  // each heading with its rows
    for (const args::Option* const option : command.get_options()) {
      const std::vector<std::string> names = option->names();
      if (option->is_hidden() || names.empty()) continue;
      if (command.is_help_flag(*option)) {
        if (!with_help_flags || (kind_ == HelpKind::main && names.back() == help_all_flag))
          continue;
      } else if (!is_listed(command.help_layout(), names.back())) {
        ++omitted_;
        continue;
      }
      const auto has_option = [option](const auto& each) {
        return each.first == option->get_group();
      };
      auto group = std::ranges::find_if(groups, has_option);
      if (group == groups.end()) group = groups.emplace(group, option->get_group(), "");
      group->second += option_row(*option, fmt::format("{}", fmt::join(names, ",")), false, kind_);
    }
    std::string text;
    for (const auto& [heading, rows] : groups)
      text += fmt::format("\n{}:\n{}", heading == "Options" ? first_heading : heading, rows);
    return text;
  }

  std::size_t omitted() const { return omitted_; }

 private:
  bool is_listed(const args::HelpLayout& layout, const std::string& name) const {
    return kind_ == HelpKind::all || layout.main_options.empty() ||
           std::ranges::count(layout.main_options, name) > 0;
  }

  HelpKind kind_;
  std::size_t omitted_ = 0;
};

std::string command_list(const args::Command& parent, OptionLister& options) {
  const std::vector<std::string>& order = parent.help_layout().command_order;
  std::vector<args::Command*> commands = parent.subcommands();
  std::erase_if(commands, [&order](const args::Command* each) {
    return each->get_group().empty() || std::ranges::count(order, each->get_name()) > 0;
  });
  for (const std::string& name : order) commands.push_back(parent.find_subcommand(name));
  std::string text;
  std::string group;
  for (const args::Command* const each : commands) {
    if (std::exchange(group, each->get_group()) != each->get_group()) text += "\n" + group + ":\n";
    const bool is_option_group = each->get_name().empty();
    text += is_option_group
                ? options.list(*each, false)
                : help_row(each->get_name(), each->get_description(), command_text_column);
  }
  return text;
}

}  // namespace

std::string help_text(const args::Command& command, const std::string& usage, HelpKind kind) {
  OptionLister options(kind);
  std::string text =
      fmt::format("{}\n\n{}{}", command.get_description(), usage, argument_list(command));
  text += command_list(command, options);
  const std::string& name = command.help_layout().default_command;
  if (const args::Command* const by_default =
          name.empty() ? nullptr : command.find_subcommand(name))
    text +=
        options.list(*by_default, false, fmt::format("Options of `{}`, the default command", name));
  text += options.list(command, true);
  text += fmt::format("\n{}\n", command.get_footer());
  if (const std::size_t count = options.omitted(); count > 0)
    text += fmt::format("\n`{}` lists {} more option{}.\n", help_all_flag, count,
                        count == 1 ? "" : "s");
  while (text.contains("\n\n\n")) text.erase(text.find("\n\n\n"), 1);
  return text;
}

void add_help_all_flags(args::Command& command) {
  if (command.get_option_no_throw(help_all_flag) == nullptr) {
    command.set_help_all_flag(help_all_flag, "Print the help with all options");
  } else if (!command.is_help_flag(*command.get_option(help_all_flag))) {
    command.help_layout().main_options.clear();  // nothing else could show the other options
  }
  for (args::Command* const each : command.subcommands()) {
    if (!each->get_name().empty()) add_help_all_flags(*each);
  }
}

}  // namespace piccolo::sim
