#include "program_flags.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <set>
#include <sstream>
#include <utility>

#include "command/world_flags.hpp"
#include "compose_keys.hpp"
#include "file_extension.hpp"
#include "init_command.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/sim/shell.hpp"
#include "piccolo/sim/usage.hpp"
#include "program_changes.hpp"
#include "program_names.hpp"
#include "project_paths.hpp"
#include "renamed_programs.hpp"
#include "secret_keys.hpp"

namespace piccolo::programs {
namespace {

// As `$NAME`, `${NAME`, or a bare word in a command with arithmetic.
bool names_variable(std::string_view text, std::string_view name) {
  const auto is_in_name = [](char c) {
    return c == '_' || std::isalnum(static_cast<unsigned char>(c)) != 0;
  };
  for (auto at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
    const std::string_view before = text.substr(0, at);
    const std::string_view after = text.substr(at + name.size());
    if (!after.empty() && is_in_name(after.front())) continue;
    if (before.ends_with('$') || before.ends_with("${") || before.ends_with("${#")) return true;
    if (before.contains("$((") && !is_in_name(before.back())) return true;
  }
  return name == "HOME" && (text.contains("~/") || text.contains(" ~ ") || text.ends_with(" ~"));
}

// The simulated shell expands the command. It gets those variables of the user that it names.
sim::ProgramSection program_of(const std::string& option, const std::string& text) {
  constexpr std::array<std::string_view, 8> simulated{
      "PATH",         "LANG",          "PWD",          "_",
      "PICCOLO_HOST", "PICCOLO_INDEX", "PICCOLO_SEED", "PICCOLO_CHECKS"};
  if (text.find_first_not_of(" \t\n") == std::string::npos)
    throw sim::UsageError(fmt::format("{}: the command is empty; name a program", option));
  sim::ProgramSection program;
  program.run = {text, option};
  for (const std::string_view variable : user_environment()) {
    const std::string_view name = variable.substr(0, variable.find('='));
    if (std::ranges::count(simulated, name) == 0 && sim::is_assignment(variable) &&
        names_variable(text, name))
      program.environment.emplace_back(variable);
  }
  std::ranges::sort(program.environment);
  return program;
}

std::vector<sim::ProgramSection> nodes_in(const std::vector<std::string>& values) {
  std::vector<sim::ProgramSection> nodes;
  for (const std::string& value : values) {
    const std::size_t equals = value.find('=');
    const std::string host = value.substr(0, equals);
    if (equals == std::string::npos || !is_program_name(host)) {
      throw sim::UsageError(
          fmt::format("--node: name the host, without spaces: `--node {}`",
                      sim::shell_word("db=" + value.substr(equals == 0 ? 1 : 0))));
    }
    nodes.push_back(program_of("--node", value.substr(equals + 1)));
    nodes.back().name = host;
  }
  return nodes;
}

// The first program of a host has its name. The others are `db-2`, `db-3`, and clients `c1`, `c2`;
// names that the user has given to a host are skipped.
void give_names(sim::Programs& programs, bool to_nodes, bool to_clients) {
  std::set<std::string> taken;
  for (const sim::ProgramSection& node : programs.nodes) {
    for (std::string& name : node.numbered_names()) taken.insert(std::move(name));
  }
  const auto next_free = [&taken](const std::string& prefix, unsigned number) {
    while (!taken.insert(prefix + std::to_string(number)).second) ++number;
    return prefix + std::to_string(number);
  };
  std::set<std::string> hosts;
  for (sim::ProgramSection& node : programs.nodes) {
    if (to_nodes && !hosts.insert(node.name).second)
      node.on = std::exchange(node.name, next_free(node.name + "-", 2));
  }
  for (sim::ProgramSection& client : programs.clients) {
    if (to_clients || (client.count == 0 && !taken.insert(client.name).second))
      client.name = next_free("c", 1);
  }
}

// --node replaces all nodes, and --client all clients. These start in the working directory and
// with the `PATH` of this process, as in a shell.
void set_programs(const ProgramFlags& flags, sim::Programs& programs) {
  const bool has_nodes = !flags.nodes.empty();
  const bool has_clients = !flags.clients.empty();
  if (has_nodes) programs.nodes = nodes_in(flags.nodes);
  if (has_clients) programs.clients.clear();
  for (const std::string& text : flags.clients) {
    programs.clients.push_back(program_of("--client", text));
    programs.clients.back().must_succeed = true;
  }
  give_names(programs, has_nodes, has_clients);
  for (sim::ProgramSection* const each : programs.sections()) {
    if (each->path.empty()) each->path = sim::search_path();
  }
}

// What is not a schedule is the same for all seeds. Death tests let children crash, so only the
// exit code of the test counts.
void set_stress_test(const std::string& command, sim::Scenario& scenario) {
  sim::ProgramSection test = program_of("--stress", command);
  test.name = "test";
  test.stress = true;
  test.children_may_crash = true;
  scenario.programs.nodes = {std::move(test)};
  scenario.faults = FaultSet::none();
  scenario.duration = std::chrono::seconds(1);
  scenario.usual_kernels = true;
  scenario.disk.emplace();
}

// A run may only depend on what its repro file has, and that must not get the user's values
// unasked. Empty if all variables only describe the login session.
std::string note_on_dropped_variables(const sim::Programs& programs) {
  constexpr std::array<std::string_view, 17> of_session{
      "_",       "COLORTERM", "DISPLAY", "HOME",       "HOSTNAME", "LANG",
      "LOGNAME", "LS_COLORS", "MAIL",    "MOTD_SHOWN", "OLDPWD",   "PATH",
      "PWD",     "SHELL",     "SHLVL",   "TERM",       "USER"};
  constexpr std::array<std::string_view, 4> prefixes{"DBUS_", "PICCOLO_", "SSH_", "XDG_"};
  const sim::ProgramSection& test = programs.nodes.front();
  std::vector<std::string> assigned = test.environment;
  std::ranges::copy(programs.setup.environment, std::back_inserter(assigned));
  std::istringstream words(test.run.text);
  for (std::string word; words >> word;)
    assigned.push_back(word.substr(word.starts_with('\'') ? 1 : 0));
  std::set<std::string> dropped;
  for (const std::string& variable : user_environment()) {
    const std::string name = variable.substr(0, variable.find('='));
    const auto is_prefix = [&name](std::string_view each) { return name.starts_with(each); };
    const auto sets_it = [&name](const std::string& each) { return each.starts_with(name + "="); };
    if (std::ranges::count(of_session, name) == 0 && std::ranges::none_of(prefixes, is_prefix) &&
        std::ranges::none_of(assigned, sets_it))
      dropped.insert(printable(name));
  }
  if (dropped.empty()) return {};
  return fmt::format(
      "note: the test does not get your environment variables ({}); to set one, write `-- env "
      "NAME=VALUE PROGRAM`\n",
      fmt::join(dropped, ", "));
}

// The file of -f; or piccolo.toml, if there is one and nothing else names nodes.
std::optional<std::string> program_file(const ProgramFlags& flags, const sim::Scenario& scenario) {
  if (flags.file) return flags.file;
  std::error_code ignored;
  const bool has_nodes = !flags.nodes.empty() || !scenario.programs.nodes.empty();
  if (has_nodes ||
      !std::filesystem::exists(std::filesystem::symlink_status(default_program_file, ignored)))
    return std::nullopt;
  return default_program_file;
}

// Of a scenario that was chosen, too, the file only replaces what describes the programs.
void load_program_file(const std::string& file, bool has_scenario, sim::ChosenWorld& chosen) {
  const bool is_path = file.contains('/') || file.ends_with(".toml");
  const std::string path = is_path ? file : "./" + file;
  // From the frozen tree, because a campaign starts replays, which must find the same text.
  const os::TreeScope scope;
  if (chosen.is_bundle) os::use_tree(nullptr);  // its Compose files are those of the machine
  const std::optional<std::string> text =
      chosen.is_bundle ? std::nullopt : os::current_tree()->read(path, sim::scenario_bytes_max + 1);
  auto loaded = text && text->size() <= sim::scenario_bytes_max && !has_control_characters(path)
                    ? sim::parse_scenario(*text, path, std::span(chosen.world, 1))
                    : sim::load_scenario(path, std::span(chosen.world, 1));
  if (!loaded) throw sim::UsageError(one_line(loaded.error()));
  sim::Scenario& own = loaded->scenario;
  if (has_scenario) {
    chosen.scenario.programs = std::move(own.programs);
    if (!chosen.scenario.recovery_timeout) chosen.scenario.recovery_timeout = own.recovery_timeout;
    if (own.date) chosen.scenario.date = own.date;
    if (!chosen.scenario.stop_timeout) chosen.scenario.stop_timeout = own.stop_timeout;
    std::ranges::move(own.known, std::back_inserter(chosen.scenario.known));
  } else {
    chosen.scenario = std::move(own);
  }
}

// So that the same --node and --client can be given to each command.
void ignore_program_flags(args::Command& command, sim::ExtensionFlags& ignored) {
  const auto below = command.subcommands();
  for (args::Command* const each : below) ignore_program_flags(*each, ignored);
  if (below.empty() && command.get_option_no_throw("--node") == nullptr)
    add_program_flags(command, ignored, "");
}

}  // namespace

ProgramFlags::ProgramFlags(sim::ExtensionFlags typed)
    : nodes(std::move(typed["--node"])), clients(std::move(typed["--client"])) {
  if (!typed["--stress"].empty()) stress = typed["--stress"].back();
  if (!typed["--file"].empty()) file = typed["--file"].front();
}

void add_program_flags(args::Command& command, sim::ExtensionFlags& flags,
                       const std::string& group) {
  const auto add = [&](const char* name, const char* type, const char* about) {
    command.add_option(name, flags[name], about)
        ->type_name(type)
        ->default_str("none")
        ->allow_extra_args(false)
        ->group(group);
  };
  const auto set_file = [&flags](const std::string& file) { flags["--file"] = {file}; };
  command
      .add_option_function("-f,--file", set_file,
                           "File with the nodes and clients; `init` writes one")
      ->type_name("FILE")
      ->default_str(fmt::format("{}, unless --node is given", default_program_file))
      ->group(group);
  add("--node", "NAME=COMMAND",
      "Program under test, on the host NAME; repeatable, even for one host");
  add("--client", "COMMAND",
      "Program that must exit with 0 once the faults end; printing `@fail NAME: text` fails the "
      "seed; repeatable");
  add("--stress", "COMMAND",
      "Test program to run by itself under many thread schedules; `stress -- COMMAND` is short for "
      "it");
}

void FileExtension::add_commands(args::Command& app, int& exit_code,
                                 const std::string& called) const {
  static sim::ExtensionFlags ignored;
  add_init_command(app, exit_code, called, *this);
  ignore_program_flags(app, ignored);
}

void FileExtension::add_flags(args::Command& command, sim::ExtensionFlags& flags) const {
  add_program_flags(command, flags, "Programs");
  std::vector<std::string>& main_options = command.help_layout().main_options;
  main_options.insert(main_options.end(), {"--file", "--node", "--client"});
  const auto show_default = [&command](const char* name, const char* value) {
    if (args::Option* const option = command.get_option_no_throw(name)) option->default_str(value);
  };
  show_default("--recovery-timeout", "60s");
  show_default("--stop-timeout", "10s");
  show_default("--file-system", "ext4-xfs");
}

void FileExtension::apply_flags(const sim::WorldFlags& flags, sim::ChosenWorld& chosen) const {
  const ProgramFlags own(flags.of_extensions);
  if (!chosen.is_bundle) {
    find_moved_programs(chosen.scenario);
    bypass_hidden_directories(chosen.scenario.programs);
    extend_paths_of_repro(chosen.scenario, project_of(chosen.scenario));
  }
  sim::Programs& programs = chosen.scenario.programs;
  const sim::Programs recorded = programs;
  if (own.stress && (own.file || !own.nodes.empty() || !own.clients.empty()))
    throw sim::UsageError("a stress test runs alone; omit -f, --node and --client");
  if (own.stress) set_stress_test(*own.stress, chosen.scenario);
  chosen.file = program_file(own, chosen.scenario);
  if (chosen.file) load_program_file(*chosen.file, flags.scenario.has_value(), chosen);
  set_programs(own, programs);
  add_passed_variables(programs);
  if (!chosen.is_bundle) make_paths_relative(programs, project_of(chosen.scenario));
  if (flags.stop_timeout) {
    for (sim::ProgramSection* const each : programs.sections()) each->stop_timeout.reset();
  }
  chosen.warnings = program_changes(chosen.scenario, recorded);
  chosen.warnings += follow_renames(chosen.scenario, recorded);
  if (!chosen.is_bundle && !chosen.file && programs == recorded)
    chosen.warnings += unused_program_file(chosen.scenario, *chosen.world);
  if (const auto file = chosen.file || chosen.is_bundle ? chosen.file : flags.scenario)
    chosen.warnings += compose_note(*this, *file);
  if (own.stress && !chosen.scenario.repro) chosen.warnings += note_on_dropped_variables(programs);
  std::vector<std::string> again;
  if (chosen.file) again.push_back("-f " + sim::shell_word(*chosen.file));
  if (own.stress) again.push_back("--stress " + sim::shell_word(*own.stress));
  for (const std::string& node : own.nodes) again.push_back("--node " + sim::shell_word(node));
  for (const std::string& client : own.clients)
    again.push_back("--client " + sim::shell_word(client));
  chosen.flags = fmt::format("{}", fmt::join(again, " "));
}

}  // namespace piccolo::programs
