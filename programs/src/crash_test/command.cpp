#include "command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <climits>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "command/command_extension.hpp"
#include "crash_test.hpp"
#include "piccolo/config/find_name.hpp"
#include "piccolo/config/quantities.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/detail/junit.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/shell.hpp"
#include "piccolo/sim/usage.hpp"
#include "secret_keys.hpp"

namespace piccolo::programs::crash_test {
namespace {

struct Flags {
  std::string setup;
  std::string check;
  std::string file_system = "ext4-xfs";
  std::string states_max = "5000";
  std::string samples = "1000";
  std::string seed = "1";
  std::string timeout = "30s";
  std::string state;
  std::string error;
  std::string out;
  std::string junit;
  bool tears = false;
  bool injects_errors = false;
  bool json = false;
  bool is_strict = false;
  std::vector<std::string> words;
};

[[noreturn]] void refuse_value(std::string_view flag, std::string_view text, std::string_view fix) {
  throw sim::UsageError(fmt::format("{}: `{}` is not valid; {}", flag, text, fix));
}

unsigned read_number(std::string_view flag, const std::string& text, unsigned low, unsigned high) {
  const auto number = parse_number(text, low, high);
  if (!number) refuse_value(flag, text, fmt::format("use a number from {} to {}", low, high));
  return *number;
}

// The parser would take `[a-z]` for a list, so these words do not come from it.
std::vector<std::string> command_in(std::span<char*> arguments) {
  const auto dashes = std::ranges::find(arguments, std::string_view("--"));
  if (dashes == arguments.end() || dashes + 1 == arguments.end())
    throw sim::UsageError("missing command: put it after `--`, as in `--check CMD -- gzip FILE`");
  return {dashes + 1, arguments.end()};
}

void check_out_directory(const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  if (fs::exists(path, ignored) &&
      !(fs::is_directory(path, ignored) && fs::is_empty(path, ignored)))
    refuse_value("--out", path, "name a new or empty directory");
}

Options read_flags(const Flags& flags, std::span<char*> arguments) {
  if (!flags.junit.empty()) sim::check_junit_path(flags.junit);
  Options options;
  options.command = command_in(arguments);
  options.setup = flags.setup;
  options.check = flags.check;
  if (flags.check.find_first_not_of(" \t\n") == std::string::npos)
    throw sim::UsageError(
        "missing `--check CMD`: a command that exits with 0 if the files are valid");
  constexpr std::array<std::string_view, 2> file_systems{"ext4-xfs", "posix"};
  const auto file_system = find_name(flags.file_system, file_systems);
  if (!file_system) refuse_value("--file-system", flags.file_system, file_system.error());
  options.file_system = static_cast<FileSystem>(*file_system);
  options.states_max = read_number("--max-states", flags.states_max, 1, 1'000'000);
  options.samples = read_number("--samples", flags.samples, 1, 1'000'000);
  options.seed = read_number("--seed", flags.seed, 0, UINT_MAX);
  options.timeout = parse_duration(flags.timeout).value_or(Duration(0));
  if (options.timeout <= Duration(0) || options.timeout > std::chrono::hours(24))
    refuse_value("--timeout", flags.timeout, "use a time up to 24h, such as `30s`");
  options.state = StateId::parse(flags.state);
  if (!options.state && !flags.state.empty())
    refuse_value("--state", flags.state, "copy it from a report, such as `6:0.1`");
  options.error = ErrorId::parse(flags.error);
  if (!flags.error.empty() && !(options.error && options.state))
    refuse_value("--error", flags.error, "copy it from a report, together with `--state`");
  options.injects_errors = flags.injects_errors;
  options.tears = flags.tears;
  options.json = flags.json;
  options.is_strict = flags.is_strict;
  options.out = flags.out;
  check_out_directory(flags.out);
  options.junit = flags.junit;
  return options;
}

// The parser would take such words for the command, or for the hidden options of scenarios.
void refuse_stray_words(const args::Command& command, std::span<char*> arguments) {
  const auto name = std::ranges::find(arguments, std::string_view(command.get_name()));
  const auto dashes = std::find(name, arguments.end(), std::string_view("--"));
  if (dashes == arguments.end()) return;
  for (auto at = name + 1; at < dashes; ++at) {
    const std::string word = *at;
    const args::Option* const option = command.get_option_no_throw(word.substr(0, word.find('=')));
    const bool is_hidden = option != nullptr && option->is_hidden();
    if (!word.starts_with('-') || is_hidden) {
      throw sim::UsageError(fmt::format(
          "unexpected `{}`; put the commands of `--setup` and `--check` in quotes", word));
    }
    if (option == nullptr || command.is_help_flag(*option)) return;
    if (!word.contains('=') && option->takes_value()) ++at;
  }
}

std::string without_state(const args::Command& command, const char* program) {
  std::string text = sim::shell_word(program) + " " + command.get_name();
  for (const char* const flag : {"--setup", "--check", "--file-system", "--seed", "--timeout"}) {
    for (const std::string& value : command.get_option(flag)->results())
      text += fmt::format(" {} {}", flag, sim::shell_word(value));
  }
  return command.count("--torn-writes") > 0 ? text + " --torn-writes" : text;
}

// The three commands as nodes of `piccolo run`, so that they have the same secrets.
sim::Scenario scenario_of_commands(const Options& options, const sim::WorldDescription& world) {
  std::string command;
  for (const std::string& word : options.command) command += sim::shell_word(word) + " ";
  sim::Scenario scenario(world);
  scenario.programs.nodes = {{"setup", {options.setup, "--setup"}},
                             {"command", {command, "--"}},
                             {"check", {options.check, "--check"}}};
  return scenario;
}

}  // namespace

void add_command(args::Command& app, int& exit_code, std::span<char*> arguments,
                 const sim::WorldDescription& world) {
  args::Command* const command = app.add_subcommand(
      "crash-test", "Crash a command at every step, and check the files that it leaves");
  const auto flags = std::make_shared<Flags>();
  const auto add = [command](const char* name, const char* type, std::string& value,
                             const char* about) {
    command->add_option(name, value, about)
        ->type_name(type)
        ->default_str(value.empty() ? "none" : value);
  };
  add("--setup", "CMD", flags->setup, "Shell command to run first; its files are durable");
  add("--check", "CMD", flags->check,
      "Shell command that must succeed in every crash state; the file $PICCOLO_OUTPUT holds the "
      "command's output so far");
  add("--file-system", "NAME", flags->file_system,
      "States that a power loss can leave: ext4-xfs, or posix (all that POSIX allows)");
  command->add_flag("--torn-writes", flags->tears,
                    "Let a power loss keep only the first sectors of a page write");
  command->add_flag("--errors", flags->injects_errors,
                    "Also give each write and sync an I/O error, a full disk and a short write");
  add("--max-states", "N", flags->states_max, "Check all states if there are at most N");
  add("--samples", "N", flags->samples, "States to sample if there are more");
  add("--seed", "N", flags->seed, "Seed for the sample, random numbers and scheduling");
  add("--timeout", "TIME", flags->timeout, "CPU time allowed for each run of a command");
  command->add_flag("--strict", flags->is_strict,
                    "Exit with 6 if the check also passes when the data is destroyed");
  add("--state", "ID", flags->state, "Check and show only this state, named as in a report");
  add("--error", "ID", flags->error, "With `--state`: the injected error, named as in a report");
  add("--out", "DIR", flags->out, "Write the files of the reported state to a new directory");
  add("--junit", "FILE", flags->junit, "Write the result as JUnit XML");
  command->add_flag("--json", flags->json,
                    "Print the result as JSON, and the text to standard error");
  command->add_option("COMMAND", flags->words, "After `--`: the program and its arguments")
      ->type_name("");
  command->set_help_flag("-h,--help", "Print this help");
  command->footer(
      "Example:\n  piccolo crash-test --setup 'seq 3000 > f' \\\n"
      "    --check 'test \"$( (cat f || zcat f.gz) | wc -l)\" = 3000' -- gzip f");
  command->preparse_callback([command, arguments] { refuse_stray_words(*command, arguments); });
  command->callback([&app, &exit_code, &world, command, flags, arguments] {
    Options options = read_flags(*flags, arguments);
    options.called = app.get_name() + " " + command->get_name();
    options.repeat = without_state(*command, arguments.front());
    const sim::Scenario scenario = scenario_of_commands(options, world);
    add_passed_variables(scenario.programs);
    options.add_secrets = [&] { sim::commands_of(world).add_secrets_of_inputs(scenario); };
    options.add_secrets();
    exit_code = run(options);
  });
}

}  // namespace piccolo::programs::crash_test
