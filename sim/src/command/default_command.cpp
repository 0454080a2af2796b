#include "command/default_command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "piccolo/config/suggest.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::sim {
namespace {

// An unknown option is taken to have a value, so that it is reported instead of the value.
bool is_followed_by_value(const args::Command& app, const std::string& option,
                          const std::string& next) {
  if (option.contains('=')) return false;
  for (const args::Command* const command : app.subcommands()) {
    if (const args::Option* const known = command->get_option_no_throw(option))
      return known->takes_value();
  }
  return !next.starts_with("--") && app.find_subcommand(next) == nullptr;
}

// The index of the first word from `from` on that is neither an option nor its value.
std::size_t first_positional(const args::Command& app, const std::vector<std::string>& arguments,
                             std::size_t from) {
  while (from < arguments.size() && arguments[from].starts_with('-')) {
    const bool has_value = from + 1 < arguments.size() &&
                           is_followed_by_value(app, arguments[from], arguments[from + 1]);
    from += has_value ? 2 : 1;
  }
  return from;
}

bool asks_for_version(const args::Command& app, const std::vector<std::string>& arguments) {
  for (std::size_t index = 1; index < arguments.size() && arguments[index] != "--"; ++index) {
    if (arguments[index] == "--version") return true;
    const bool has_value = arguments[index].starts_with('-') && index + 1 < arguments.size() &&
                           is_followed_by_value(app, arguments[index], arguments[index + 1]);
    if (has_value) ++index;
  }
  return false;
}

// An option of the program itself, such as `--help`, with nothing but its value.
bool is_one_option_of(const args::Command& app, const std::vector<std::string>& arguments) {
  if (arguments.size() < 2) return false;
  const args::Option* const option =
      app.get_option_no_throw(arguments[1].substr(0, arguments[1].find('=')));
  return option != nullptr && arguments.size() <= (option->takes_value() ? 3U : 2U);
}

// Both would be reported as an unknown command or option, which does not help.
void refuse_common_mistakes(const args::Command& app, const std::vector<std::string>& arguments) {
  std::vector<std::string_view> names;
  for (const args::Command* const command : app.subcommands())
    names.emplace_back(command->get_name());
  const auto looks_like_command = [&names](const std::string& word) {
    return std::ranges::count(names, word) > 0 || (word.size() > 3 && closest_name(word, names));
  };
  if (std::any_of(arguments.begin() + 1, arguments.end(), looks_like_command)) return;
  const std::size_t positional = first_positional(app, arguments, 1);
  if (positional < arguments.size() && arguments[positional].ends_with(".toml")) {
    throw UsageError(
        fmt::format("missing command: use `replay {0}`, or `-f {0}`", arguments[positional]));
  }
  for (std::size_t index = 1; index + 2 < arguments.size(); ++index) {
    const std::string& next = arguments[index + 2];
    if (arguments[index] != "--node" && arguments[index] != "--client") continue;
    if (next.starts_with("--") || next == "-h") continue;
    throw UsageError(fmt::format("unexpected `{2}`; put the whole command in quotes: {0} '{1} {2}'",
                                 arguments[index], arguments[index + 1], next));
  }
}

}  // namespace

std::vector<std::string> with_command_first(const args::Command& app,
                                            std::vector<std::string> arguments,
                                            const std::string& by_default) {
  const auto at = [&arguments](std::size_t index) {
    return arguments.begin() + static_cast<std::ptrdiff_t>(index);
  };
  if (asks_for_version(app, arguments)) return {arguments.front(), "--version"};
  if (is_one_option_of(app, arguments)) return arguments;
  refuse_common_mistakes(app, arguments);
  if (first_positional(app, arguments, 1) == arguments.size()) {
    arguments.insert(at(1), by_default);
    return arguments;
  }
  // `scenario check` is two words.
  const args::Command* parent = &app;
  for (std::size_t place = 1; parent != nullptr && !parent->subcommands().empty(); ++place) {
    const std::size_t found = first_positional(app, arguments, place);
    if (found == arguments.size()) break;
    std::rotate(at(place), at(found), at(found + 1));
    parent = parent->find_subcommand(arguments[place]);
  }
  return arguments;
}

}  // namespace piccolo::sim
