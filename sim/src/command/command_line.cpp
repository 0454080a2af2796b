#include "command/command_line.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "command/default_command.hpp"
#include "piccolo/config/find_name.hpp"
#include "piccolo/config/printable.hpp"
#include "results/lost_output.hpp"
#include "results/shell_word.hpp"
#include "results/simulator_limits.hpp"

namespace piccolo::sim {
namespace {

// The name of the program and the chosen command: "piccolo", "piccolo node".
std::string command_name(const args::Command& app) {
  const args::Command* const chosen = app.chosen_subcommand();
  return chosen == nullptr ? app.get_name() : app.get_name() + " " + chosen->get_name();
}

int complain(const args::Command& app, int code, std::string_view what) {
  const std::string line = fmt::format("{}: {}\n", command_name(app), one_line(what));
  print_aside(line);
  return code;
}

// Detects output that could not be written, for example because the disk is full. A failure that
// the command has found keeps its exit code.
int deliver(const args::Command& app, int code) {
  const bool is_finding =
      code == exit_failed || code == exit_liveness || code == exit_not_deterministic;
  const int if_lost = is_finding ? code : exit_internal;
  if (std::fflush(stdout) != 0) {
    const std::error_code why(errno, std::generic_category());
    return complain(app, if_lost,
                    fmt::format("cannot write to standard output: {}", why.message()));
  }
  if (std::ferror(stdout) == 0) return take_lost_output() ? if_lost : code;
  return complain(app, if_lost, "not all output could be written to standard output");
}

// The long ones, without their dashes.
std::vector<std::string> option_names(const args::Command& app) {
  std::vector<std::string> names;
  for (const args::Option* const option : app.get_options()) {
    if (option->is_hidden()) continue;  // not in the help, such as an old name
    for (const std::string& name : option->names()) {
      if (name.starts_with("--")) names.push_back(name.substr(2));
    }
  }
  return names;
}

// The command that takes a TOML file which was given without an option; empty if there is none.
// Only the file's name is looked at, because the command line is refused anyway.
std::string command_for_file(const args::Command& app, const args::Command& command,
                             const std::string& file) {
  const std::string name = std::filesystem::path(file).filename();
  if (!name.ends_with(".toml")) return {};
  const std::string word = shell_word(file);
  if (name == "piccolo.toml" && app.find_subcommand("run") != nullptr)
    return fmt::format("{} run -f {}", app.get_name(), word);
  if (name.contains("repro") && app.find_subcommand("replay") != nullptr)
    return fmt::format("{} replay {}", app.get_name(), word);
  std::vector<std::string> commands;
  for (const char* const option : {"--file", "--config", "--scenario"}) {
    const bool fits = commands.empty() || !name.contains("config");
    if (fits && command.get_option_no_throw(option) != nullptr)
      commands.push_back(fmt::format("{} {} {}", command_name(app), option, word));
  }
  return fmt::format("{}", fmt::join(commands, "` or `"));
}

// Whether `option` names a piccolo.toml, which a simulator command only takes after `piccolo run`.
bool is_file_option_of_run(const args::Command& app, const args::Command& command,
                           std::string_view option) {
  const std::string_view name = option.substr(0, option.find('='));
  return (name == "-f" || name == "--file") && app.find_subcommand("run") != nullptr &&
         command.get_option_no_throw("--scenario") != nullptr;
}

// The message about a word that is neither an option nor an argument. It is probably misspelled.
std::string explain_leftover(const args::Command& app) {
  const args::Command* const chosen = app.chosen_subcommand();
  const args::Command& command = chosen == nullptr ? app : *chosen;
  const std::string word = app.remaining(true).front();
  if (chosen != nullptr && !app.remaining(false).empty()) {
    return fmt::format("`{}` is not an option of `{}`; put options of `{}` after the command name",
                       word, app.get_name(), command.get_name());
  }
  const std::string help = fmt::format("see `{} --help`", command_name(app));
  if (!word.starts_with('-')) {
    const std::string meant = command_for_file(app, command, word);
    return fmt::format("unexpected argument `{}`; {}", word,
                       meant.empty() ? help : fmt::format("did you mean `{}`?", meant));
  }
  if (is_file_option_of_run(app, command, word)) {
    return fmt::format("unknown option `{}`; did you mean `{} run {}`?", word, app.get_name(),
                       command.get_name());
  }
  const std::vector<std::string> names = option_names(command);
  const std::vector<std::string_view> known(names.begin(), names.end());
  std::optional<std::string_view> meant;
  if (word.starts_with("--")) {
    meant = closest_name(std::string_view(word).substr(2, word.find('=') - 2), known);
  }
  if (!meant) return fmt::format("unknown option `{}`; {}", word, help);
  return fmt::format("unknown option `{}`; did you mean `--{}`?", word, *meant);
}

// For `piccolo nodd`, CLI11 would only report "A subcommand is required".
void refuse_unknown_command(const args::Command& app, std::string_view word) {
  std::vector<std::string_view> known;
  const auto commands = app.subcommands();
  known.reserve(commands.size());
  for (const args::Command* const command : commands) known.emplace_back(command->get_name());
  if (word.empty()) {
    throw UsageError(fmt::format("missing command: use `{}`; see `{} --help`",
                                 fmt::join(known, "` or `"), app.get_name()));
  }
  if (word.starts_with('-')) return;
  const auto found = find_name(word, known);
  if (found) return;
  // These are commands of `piccolo run`, which is another program.
  const bool belongs_to_run = word == "init" || word == "pull" || word == "cache";
  if (belongs_to_run && app.find_subcommand("run") != nullptr)
    throw UsageError(
        fmt::format("unknown command `{0}`; did you mean `{1} run {0}`?", word, app.get_name()));
  throw UsageError(fmt::format("unknown command `{}`; {}", word, found.error()));
}

}  // namespace

int run_commands(args::Command& app, std::vector<std::string> arguments,
                 const std::string& default_command, const int& exit_code) {
  try {
    take_lost_output();  // so that workers share it
    if (arguments.empty()) arguments.push_back(app.get_name());
    if (!default_command.empty())
      arguments = with_command_first(app, std::move(arguments), default_command);
    refuse_unknown_command(app, arguments.size() > 1 ? arguments[1] : "");
    const std::optional<int> early_exit = app.parse({arguments.begin() + 1, arguments.end()});
    return deliver(app, early_exit.value_or(exit_code));
  } catch (const args::SyntaxError& error) {
    if (!app.remaining(true).empty()) return complain(app, exit_usage, explain_leftover(app));
    return complain(app, exit_usage,
                    fmt::format("{}; see `{} --help`", error.what(), command_name(app)));
  } catch (const LostOutput& error) {
    return complain(app, exit_internal, error.what());
  } catch (const UsageError& error) {
    return complain(app, exit_usage, error.what());
  } catch (const std::exception& error) {
    if (const auto limit = limit_behind(error)) return complain(app, exit_not_tested, *limit);
    return complain(app, exit_internal, fmt::format("internal error: {}", error.what()));
  }
}

}  // namespace piccolo::sim
