#include "run/scenario/program_keys.hpp"

#include <algorithm>
#include <array>
#include <filesystem>

#include "piccolo/config/printable.hpp"
#include "run/scenario/command_text.hpp"

namespace piccolo::sim {
namespace {

void read_run(const ConfigValue& value, ProgramCommand& program) {
  const std::string* const text = value.string();
  if (text == nullptr) return;
  auto words = split_command(*text);
  if (!words) return value.report(words.error());
  program.words = std::move(*words);
}

std::string not_a_name(std::string_view name) {
  return fmt::format("`{}` cannot be the name of a host; use letters, digits, `-` and `.`",
                     printable(name));
}

void read_on(const ConfigValue& value, ProgramCommand& program) {
  const std::string* const text = value.string();
  if (text == nullptr) return;
  if (!is_program_name(*text)) return value.report(not_a_name(*text));
  program.host = *text;
}

void read_directory(const ConfigValue& value, ProgramCommand& program) {
  value.path(program.directory);
}

void read_path(const ConfigValue& value, ProgramCommand& program) { value.path(program.path); }

using ProgramKey = Key<ProgramCommand>;

constexpr std::array of_node{
    ProgramKey{"node.NAME", "run", R"("./server --port 80")", read_run, "a command", "",
               "for `piccolo-run`: a program under test, as with `--node`"},
    ProgramKey{"node.NAME", "on", R"("db")", read_on, "a name", "NAME",
               "its host, which several nodes can share"},
    ProgramKey{"node.NAME", "directory", R"("..")", read_directory,
               "a path from the file's directory", "the file's directory",
               "the directory in which it starts"},
    ProgramKey{"node.NAME", "path", R"("/usr/bin:/bin")", read_path,
               "directories, separated by `:`", "your `PATH`", "its `PATH`"},
};
constexpr std::array of_client{
    ProgramKey{"client.NAME", "run", R"("./client db")", read_run, "a command", "",
               "for `piccolo-run`: a client, as with `--client`"},
    ProgramKey{"client.NAME", "directory", R"("..")", read_directory,
               "a path from the file's directory", "the file's directory",
               "the directory in which it starts"},
    ProgramKey{"client.NAME", "path", R"("/usr/bin:/bin")", read_path,
               "directories, separated by `:`", "your `PATH`", "its `PATH`"},
};

ProgramCommand read_program(const TomlValue& section, std::span<const ProgramKey> keys,
                            Reading& reading) {
  ProgramCommand program{section.key, section.key, {}};
  if (!is_program_name(section.key))
    reading.problems.report(section.key_at, not_a_name(section.key));
  bool has_stray = false;  // perhaps a misspelled `run`, which has a better message
  for (const TomlValue& entry : section.items) {
    if (read_key(entry, keys, program, reading.problems)) continue;
    report_stray(entry, keys.front().section, names_of(keys), reading);
    has_stray = true;
  }
  if (section.find("run") == nullptr && !has_stray) {
    reading.problems.report(section.key_at,
                            fmt::format("`{}` has no `run`; add it, for example `run = {}`",
                                        printable(section.key), keys.front().example));
  }
  return program;
}

}  // namespace

std::span<const Key<ProgramCommand>> node_keys() { return of_node; }
std::span<const Key<ProgramCommand>> client_keys() { return of_client; }

void read_programs(const TomlValue& section, Scenario& scenario, Reading& reading) {
  if (!require_section(section, reading.problems)) return;
  const bool of_nodes = section.key == "node";
  auto& into = of_nodes ? scenario.programs.nodes : scenario.programs.clients;
  for (const TomlValue& entry : section.items) {
    if (!entry.is_section()) {
      return reading.problems.report(
          entry.key_at, fmt::format("`[{0}]` needs a name; write `[{0}.NAME]`", section.key));
    }
    into.push_back(read_program(entry, of_nodes ? node_keys() : client_keys(), reading));
  }
}

void check_program_names(const TomlValue& root, const Scenario& scenario, Reading& reading) {
  const TomlValue* const clients = root.find("client");
  if (clients == nullptr) return;
  for (const TomlValue& client : clients->items) {
    const bool is_taken =
        std::ranges::any_of(scenario.programs.nodes, [&client](const ProgramCommand& node) {
          return node.name == client.key || node.host == client.key;
        });
    if (!is_taken) continue;
    reading.problems.report(client.key_at,
                            fmt::format("`{}` is the name of a node or its host; rename the client",
                                        printable(client.key)));
  }
}

void resolve_directories(Programs& programs, std::string_view file) {
  const std::filesystem::path of_file = std::filesystem::path(file).parent_path();
  for (auto* const commands : {&programs.nodes, &programs.clients}) {
    for (ProgramCommand& each : *commands)
      each.directory = each.directory.empty() ? of_file : of_file / each.directory;
  }
}

bool is_program_name(std::string_view name) noexcept {
  return !name.empty() && name.find_first_of(" ,/") == std::string_view::npos &&
         !has_control_characters(name);
}

}  // namespace piccolo::sim
