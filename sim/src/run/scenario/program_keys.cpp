#include "run/scenario/program_keys.hpp"

#include <algorithm>
#include <array>
#include <filesystem>

#include "piccolo/config/printable.hpp"
#include "run/scenario/program_names.hpp"

namespace piccolo::sim {
namespace {

using InSection = ProgramTarget<ProgramSection>;
using InPrograms = ProgramTarget<Programs>;

void read_shell_command(const ConfigValue& value, ShellCommand& command, std::string_view source) {
  const std::string* const text = value.string("a command in quotes");
  if (text == nullptr) return;
  if (text->contains('\0')) return value.report("the command contains a NUL; remove it");
  if (text->find_first_not_of(" \t\n") == std::string::npos) {
    return value.report(
        fmt::format("`{}` is empty; name a program, {}", value.key(), value.for_example()));
  }
  command = {*text, place(source, value.value().at)};
}

template <ShellCommand ProgramSection::* command>
void read_command(const ConfigValue& value, InSection& target) {
  read_shell_command(value, target.into.*command, target.source_name);
}

template <ProgramSection Programs::* section>
void read_phase(const ConfigValue& value, InPrograms& target) {
  read_shell_command(value, (target.into.*section).run, target.source_name);
}

template <std::optional<Pattern> ProgramSection::* pattern>
void read_line_pattern(const ConfigValue& value, InSection& target) {
  const std::string* const text = value.string("a regular expression in quotes");
  if (text == nullptr) return;
  auto parsed = Pattern::parse(*text);
  if (!parsed) return value.report(parsed.error());
  target.into.*pattern = std::move(*parsed);
}

template <bool ProgramSection::* flag>
void read_flag(const ConfigValue& value, InSection& target) {
  value.boolean(target.into.*flag);
}

template <std::string ProgramSection::* text>
void read_path_of(const ConfigValue& value, InSection& target) {
  value.path(target.into.*text);
}

// `setup` holds the values of the top level, until `finish_programs` hands them out.
template <void (*read)(const ConfigValue&, InSection&)>
void read_for_all(const ConfigValue& value, InPrograms& target) {
  InSection shared{target.into.setup, target.source_name};
  read(value, shared);
}

void read_timeout(const ConfigValue& value, std::optional<Duration>& timeout) {
  value.duration(timeout.emplace(0), Duration(1), std::chrono::hours(24),
                 "more than 0s, up to 24h");
}

void read_stop_timeout(const ConfigValue& value, InSection& target) {
  read_timeout(value, target.into.stop_timeout);
}

void read_host_count(const ConfigValue& value, InSection& target) {
  value.integer(target.into.count, 1, program_hosts_max);
}

void read_on(const ConfigValue& value, InSection& target) {
  if (const std::string* const text = plain_text(value)) target.into.on = *text;
}

// Nothing if the entry has another type than a string, an integer or a boolean.
std::optional<std::string> assignment_of(const TomlValue& entry, bool has_key) {
  using Type = TomlValue::Type;
  const std::string prefix = has_key ? entry.key + "=" : "";
  if (entry.type == Type::string) return prefix + entry.text;
  if (entry.type == Type::integer) return prefix + std::to_string(entry.integer);
  if (entry.type == Type::boolean) return prefix + (entry.boolean ? "true" : "false");
  return std::nullopt;
}

void read_environment(const ConfigValue& value, InSection& target) {
  const TomlValue& all = value.value();
  if (!all.is_section() && all.type != TomlValue::Type::list) return value.wrong_type("a table");
  for (const TomlValue& entry : all.items) {
    const auto text = assignment_of(entry, all.is_section());
    if (text && is_assignment(*text) && !entry.key.contains('=') && !text->contains('\0')) {
      target.into.environment.push_back(*text);
      continue;
    }
    value.problems().report(
        entry.at, fmt::format("not a variable; use a name of letters, digits and `_`, and a value "
                              "in quotes, {}",
                              value.for_example()));
  }
}

constexpr std::array of_programs{
    ProgramsKey{"", "setup", R"("./create_tables.sh")", read_phase<&Programs::setup>, "a command",
                "", "for `piccolo run`: runs once, when all nodes are ready"},
    ProgramsKey{"", "final", R"("./read_all.sh")", read_phase<&Programs::final>, "a command", "",
                "for `piccolo run`: runs after the recovery, until it exits with 0"},
    ProgramsKey{"", "setup_timeout", R"("5m")",
                [](const ConfigValue& value, InPrograms& target) {
                  read_timeout(value, target.into.setup_timeout);
                },
                "a time up to 24h", "2m", "virtual time for `init`, `ready` and `setup`"},
    ProgramsKey{"", "env", R"({ PORT = "80" })", read_for_all<read_environment>, "a table", "",
                "environment variables of all commands"},
    ProgramsKey{"", "directory", R"("..")", read_for_all<read_path_of<&ProgramSection::directory>>,
                "a path relative to the file", "the file's directory",
                "working directory of the commands"},
    ProgramsKey{"", "path", R"("/usr/bin:/bin")", read_for_all<read_path_of<&ProgramSection::path>>,
                "directories, separated by `:`", "your `PATH`", "the `PATH` of commands"},
};

// The keys of a kind of section, followed by those that nodes and clients share.
template <std::size_t size>
constexpr auto with_shared_keys(const std::array<ProgramKey, size>& own) {
  const std::string_view section = own.front().section;
  const std::array shared{
      ProgramKey{section, "count", "3", read_host_count, "1 to 64", "one host called NAME",
                 "number of hosts, called NAME1, NAME2 and so on"},
      ProgramKey{section, "env", R"({ PORT = "80" })", read_environment, "a table", "",
                 "additional environment variables of its commands"},
      ProgramKey{section, "may_abort", "true", read_flag<&ProgramSection::may_abort>,
                 "true or false", "false", "treat SIGABRT as an error exit, not as a crash"},
      ProgramKey{section, "never_prints", R"("panic|corrupt")",
                 read_line_pattern<&ProgramSection::never_prints>, "a regular expression", "",
                 "a line that matches fails the seed"},
      ProgramKey{section, "stop_timeout", R"("30s")", read_stop_timeout, "a time up to 24h",
                 "the top-level value", "virtual time between SIGTERM and SIGKILL"},
      ProgramKey{section, "directory", R"("..")", read_path_of<&ProgramSection::directory>,
                 "a path relative to the file", "the top-level value",
                 "working directory of its commands"},
      ProgramKey{section, "path", R"("/usr/bin:/bin")", read_path_of<&ProgramSection::path>,
                 "directories, separated by `:`", "the top-level value",
                 "the `PATH` of its commands"},
  };
  std::array<ProgramKey, size + shared.size()> all{};
  std::ranges::copy(shared, std::ranges::copy(own, all.begin()).out);
  return all;
}

constexpr auto of_node = with_shared_keys(std::array{
    ProgramKey{"node.NAME", "run", R"("./server --port 80")", read_command<&ProgramSection::run>,
               "a command", "", "for `piccolo run`: a program under test"},
    ProgramKey{"node.NAME", "init", R"("./server --init")", read_command<&ProgramSection::init>,
               "a command", "", "runs once before the first start; its files are durable"},
    ProgramKey{"node.NAME", "ready", R"("curl -f localhost")", read_command<&ProgramSection::ready>,
               "a command", "", "repeated until it exits with 0, before and after the faults"},
    ProgramKey{"node.NAME", "leader", R"("became leader")",
               read_line_pattern<&ProgramSection::leader>, "a regular expression", "",
               "the node that printed a matching line last has the role `leader`"},
    ProgramKey{"node.NAME", "upgrade", R"("./server-2 --port 80")",
               read_command<&ProgramSection::upgrade>, "a command", "",
               "replaces `run` at a random restart"},
    ProgramKey{"node.NAME", "on", R"("db")", read_on, "the name of a node or a host", "",
               "it runs on each host of that node, or on that host"},
});
constexpr auto of_client = with_shared_keys(std::array{
    ProgramKey{"client.NAME", "run", R"("./client db")", read_command<&ProgramSection::run>,
               "a command", "",
               "for `piccolo run`: a program that uses the nodes during the faults"},
    ProgramKey{"client.NAME", "must_succeed", "true", read_flag<&ProgramSection::must_succeed>,
               "true or false", "false; true for `--client`",
               "it is not stopped when the faults end, and must then exit with 0"},
});

ProgramSection read_program(const TomlValue& section, std::span<const ProgramKey> keys,
                            Reading& reading) {
  ProgramSection program{section.key};
  if (!is_program_name(section.key)) {
    reading.problems.report(
        section.key_at,
        fmt::format("`{}` cannot be the name of a host; use letters, digits, `-` and `.`",
                    printable(section.key)));
  }
  InSection target{program, reading.source_name};
  bool has_stray = false;  // perhaps a misspelled `run`, which has a better message
  for (const TomlValue& entry : section.items) {
    if (read_key(entry, keys, target, reading.problems)) continue;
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

std::span<const ProgramsKey> programs_keys() { return of_programs; }
std::span<const ProgramKey> node_keys() { return of_node; }
std::span<const ProgramKey> client_keys() { return of_client; }

void read_programs(const TomlValue& section, Programs& programs, Reading& reading) {
  if (!require_section(section, reading.problems)) return;
  const bool of_nodes = section.key == "node";
  auto& into = of_nodes ? programs.nodes : programs.clients;
  for (const TomlValue& entry : section.items) {
    if (!entry.is_section()) {
      return reading.problems.report(
          entry.key_at, fmt::format("`[{0}]` needs a name; write `[{0}.NAME]`", section.key));
    }
    into.push_back(read_program(entry, of_nodes ? node_keys() : client_keys(), reading));
  }
}

void finish_programs(const TomlValue& root, Programs& programs, std::string_view file,
                     Reading& reading) {
  check_program_names(root, programs, reading.problems);
  if (programs == Programs()) return;
  const std::filesystem::path of_file = std::filesystem::path(file).parent_path();
  const ProgramSection shared = programs.setup;
  for (ProgramSection* const each : programs.sections()) {
    if (each->path.empty()) each->path = shared.path;
    if (each->directory.empty()) each->directory = shared.directory;
    each->directory = each->directory.empty() ? of_file : of_file / each->directory;
  }
  programs.final.environment = shared.environment;
}

bool is_program_name(std::string_view name) noexcept {
  return !name.empty() && name.find_first_of(" ,/") == std::string_view::npos &&
         !has_control_characters(name);
}

}  // namespace piccolo::sim
