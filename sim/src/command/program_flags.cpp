#include "command/program_flags.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <sstream>
#include <utility>

#include "campaign/shell_word.hpp"
#include "piccolo/sim/shell.hpp"
#include "piccolo/sim/usage.hpp"
#include "run/scenario/command_text.hpp"
#include "run/scenario/program_keys.hpp"

namespace piccolo::sim {
namespace {

bool names_variable(std::string_view text, const std::string& name) {
  return text.contains("$" + name) || text.contains("${" + name);
}

// Those variables of this process that the command names, except the ones that each program gets.
std::vector<std::string> variables_named_in(std::string_view text) {
  constexpr std::array<std::string_view, 5> own{"PATH", "HOME", "LANG", "PWD", "_"};
  std::vector<std::string> named;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable = *entry;
    const std::string name(variable.substr(0, variable.find('=')));
    if (std::ranges::count(own, name) == 0 && is_assignment(variable) && names_variable(text, name))
      named.emplace_back(variable);
  }
  return named;
}

// A simple command is expanded here, with the variables of the user. Others are left to the shell.
ProgramSection program_of(const std::string& option, const std::string& text) {
  const auto words = split_command(text);
  const bool names_own = names_variable(text, "PICCOLO_HOST") ||
                         names_variable(text, "PICCOLO_INDEX") ||
                         names_variable(text, "PICCOLO_SEED");
  if (!words && !names_own) throw UsageError(fmt::format("{}: {}", option, words.error()));
  ProgramSection program;
  const bool is_expanded = !names_own && !words->empty();
  program.run = {is_expanded ? join_command(*words) : text, option};
  if (!is_expanded) program.environment = variables_named_in(text);
  return program;
}

std::vector<ProgramSection> nodes_in(const std::vector<std::string>& values) {
  std::vector<ProgramSection> nodes;
  for (const std::string& value : values) {
    const std::size_t equals = value.find('=');
    const std::string host = value.substr(0, equals);
    if (equals == std::string::npos || !is_program_name(host)) {
      throw UsageError(fmt::format("--node: name the host, without spaces: `--node {}`",
                                   shell_word("db=" + value.substr(equals == 0 ? 1 : 0))));
    }
    nodes.push_back(program_of("--node", value.substr(equals + 1)));
    nodes.back().name = host;
  }
  return nodes;
}

// The first program of a host has its name. The others are `db-2`, `db-3`, and clients `c1`, `c2`;
// names that the user has given to a host are skipped.
void give_names(Programs& programs, bool to_nodes, bool to_clients) {
  std::set<std::string> taken;
  for (const ProgramSection& node : programs.nodes) {
    for (std::string& name : node.numbered_names()) taken.insert(std::move(name));
  }
  const auto next_free = [&taken](const std::string& prefix, unsigned number) {
    while (!taken.insert(prefix + std::to_string(number)).second) ++number;
    return prefix + std::to_string(number);
  };
  std::set<std::string> hosts;
  for (ProgramSection& node : programs.nodes) {
    if (to_nodes && !hosts.insert(node.name).second)
      node.on = std::exchange(node.name, next_free(node.name + "-", 2));
  }
  for (ProgramSection& client : programs.clients) {
    if (to_clients || (client.count == 0 && !taken.insert(client.name).second))
      client.name = next_free("c", 1);
  }
}

}  // namespace

std::string search_path() {
  const char* const own = std::getenv("PATH");  // NOLINT(concurrency-mt-unsafe): only one thread
  std::istringstream all((own != nullptr ? own + std::string(":") : "") +
                         "/usr/local/bin:/usr/bin:/bin:/usr/sbin");
  std::vector<std::string> directories;
  for (std::string each; std::getline(all, each, ':');) {
    if (each.empty()) each = ".";
    std::error_code ignored;
    if (std::filesystem::is_directory(each, ignored) && std::ranges::count(directories, each) == 0)
      directories.push_back(each);
  }
  return fmt::format("{}", fmt::join(directories, ":"));
}

bool any_runs_programs(std::span<const WorldDescription> worlds) noexcept {
  return std::ranges::any_of(worlds, &WorldDescription::runs_programs);
}

void add_program_flags(CLI::App& command, ProgramFlags& flags, const std::string& group) {
  const auto add = [&](const char* name, std::vector<std::string>& values, const char* type,
                       const char* about) {
    command.add_option(name, values, about)
        ->type_name(type)
        ->default_str("none")
        ->allow_extra_args(false)
        ->group(group);
  };
  command.add_option("-f,--file", flags.file, "File with the nodes and clients; `init` writes one")
      ->type_name("FILE")
      ->default_str(fmt::format("{}, unless --node is given", default_program_file))
      ->group(group);
  add("--node", flags.nodes, "NAME=COMMAND",
      "Program under test, on the host NAME; repeatable, even for one host");
  add("--client", flags.clients, "COMMAND",
      "Program that must exit with 0 once the faults end; printing `@fail NAME: text` fails the "
      "seed; repeatable");
}

void set_programs(const ProgramFlags& flags, Programs& programs) {
  const bool has_nodes = !flags.nodes.empty();
  const bool has_clients = !flags.clients.empty();
  if (has_nodes) programs.nodes = nodes_in(flags.nodes);
  if (has_clients) programs.clients.clear();
  for (const std::string& text : flags.clients) {
    programs.clients.push_back(program_of("--client", text));
    programs.clients.back().must_succeed = true;
  }
  give_names(programs, has_nodes, has_clients);
  for (ProgramSection* const each : programs.sections()) {
    if (each->path.empty()) each->path = search_path();
  }
}

}  // namespace piccolo::sim
