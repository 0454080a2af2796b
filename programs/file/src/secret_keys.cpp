#include "secret_keys.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <set>
#include <utility>

#include "compose_keys.hpp"
#include "file_extension.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/sim/usage.hpp"
#include "project_paths.hpp"
#include "scenario/keys.hpp"
#include "secrets/references.hpp"
#include "secrets/secret_texts.hpp"
#include "secrets/spelling.hpp"

namespace piccolo::programs {
namespace {

std::optional<std::string> variable_of_caller(const std::string& name) {
  const char* const value = std::getenv(name.c_str());  // NOLINT(concurrency-mt-unsafe)
  return value != nullptr ? std::optional<std::string>(value) : std::nullopt;
}

// That of the first node, where the paths of `[secrets]` begin.
std::string directory_of_secrets(const TomlValue& root, std::string_view file) {
  const TomlValue* const nodes = root.find("node");
  const bool has_node = nodes != nullptr && !nodes->items.empty();
  const TomlValue* own = has_node ? nodes->items.front().find("directory") : nullptr;
  if (own == nullptr) own = root.find("directory");
  std::error_code ignored;
  const std::filesystem::path parent = std::filesystem::absolute(file, ignored).parent_path();
  return weakly_canonical(own != nullptr ? parent / own->text : parent, ignored);
}

// Its paths are still relative.
sim::SecretSource read_secret_source(const TomlValue& entry, Problems& problems) {
  using Type = TomlValue::Type;
  sim::SecretSource source;
  bool is_valid = entry.is_section();
  for (const TomlValue& each : entry.items) {
    if (each.key == "variable" && each.type == Type::string) {
      source.variable = each.text;
    } else if (each.key == "file" && each.type == Type::string) {
      source.file = each.text;
    } else if (each.key == "raw" && each.type == Type::boolean) {
      source.is_raw = each.boolean;
    } else if (each.key == "value" && each.type == Type::string) {
      continue;  // `resolve_secrets` takes it
    } else if (each.key == "context" && each.type == Type::list) {
      for (const TomlValue& path : each.items) source.context.push_back(path.text);
    } else {
      is_valid = false;
    }
  }
  if (!is_valid || (source.variable.empty() && source.file.empty())) {
    problems.report(entry.at, fmt::format("`{}` does not say where the secret is; write "
                                          R"(`{{ variable = "TOKEN", file = ".env" }}`, or one )"
                                          "of the two",
                                          printable(entry.key)));
  }
  return source;
}

template <class Change>
sim::SecretSource with_changed_paths(sim::SecretSource source, const Change& change) {
  if (!source.file.empty()) source.file = change(source.file);
  for (std::string& each : source.context) each = change(each);
  return source;
}

sim::SecretSource source_from(const sim::SecretSource& source, const std::filesystem::path& base) {
  return with_changed_paths(source, [&base](const std::string& path) {
    return (base / path).lexically_normal().native();
  });
}

// The file can have moved away from its project, so the working directory is tried too.
std::optional<std::string> find_secret_value(const FileExtension& extension,
                                             const std::string& name, sim::SecretSource source,
                                             const std::string& directory) {
  std::optional<std::string> of_caller =
      variable_of_caller(source.file.empty() ? source.variable : name);
  if (source.file.empty() && of_caller) return of_caller;
  if (source.file.empty()) source.file = ".env";
  for (const std::string& base : {directory, std::filesystem::current_path().native()}) {
    const sim::SecretSource real = with_changed_paths(
        source_from(source, base),
        [&extension](const std::string& path) { return extension.path_on_machine(path); });
    std::optional<std::string> value =
        real.variable.empty() ? read_secret_file(real.file) : extension.read_variable(real);
    if (value) return value;
  }
  return of_caller;
}

template <class Change>
void change_texts(TomlValue& value, const Change& change) {
  value.key = change(value.key);
  value.text = change(value.text);
  for (TomlValue& each : value.items) change_texts(each, change);
}

[[noreturn]] void fail_without_secrets(std::string_view file, const std::set<std::string>& lacking,
                                       const std::map<std::string, sim::SecretSource>& sources) {
  std::vector<std::string> described;
  std::vector<std::string> variables;
  for (const std::string& name : lacking) {
    const sim::SecretSource& source = sources.at(name);
    described.push_back(fmt::format(
        "`{}` (from {})", name, source.file.empty() ? "the environment" : "`" + source.file + "`"));
    variables.push_back((source.file.empty() ? source.variable : name) + "=...");
  }
  throw sim::UsageError(one_line(fmt::format(
      "{}: needs the secret{} {}; run it in the project, or set `{}`; a bundle that is written "
      "with `--bundle-include {}` contains that secret",
      file, lacking.size() > 1 ? "s" : "", fmt::join(described, ", "), fmt::join(variables, " "),
      *lacking.begin())));
}

// The end of the word `NAME=VALUE` that begins at `at`, however it is quoted; 0 if there is none.
std::size_t end_of_assignment(std::string_view command, std::size_t at, std::string_view name,
                              std::string_view value) {
  const auto separates = [command](std::size_t index) {
    return index >= command.size() || std::string_view(" \t\n;&|()=\\'\"").contains(command[index]);
  };
  const std::size_t start = command.find_first_not_of("\\'\"", at + name.size() + 1);
  if (start == std::string_view::npos || (at > 0 && !separates(at - 1))) return 0;
  const sim::Spelling spelling = sim::spelling_at(command, start, value);
  return spelling.bytes == value.size() && separates(spelling.end) ? spelling.end : 0;
}

// The caller's shell has put its own value into `env TOKEN=$TOKEN`. Returns the rest of the
// command.
std::string take_assigned_variables(std::string command, std::vector<sim::Secret>& secrets) {
  for (const std::string& variable : user_environment()) {
    const std::string name = variable.substr(0, variable.find('='));
    const std::string value = variable_of_caller(name).value_or("");
    const std::string_view bare = sim::without_quoting(value);
    if (bare.empty()) continue;
    for (std::size_t at = command.find(name + "="); at != std::string::npos;
         at = command.find(name + "=", at + 1)) {
      const std::size_t end = end_of_assignment(command, at, name, bare);
      if (end == 0) continue;
      command.erase(at, end - at);
      secrets.push_back({name, value, {name}});
    }
  }
  return command;
}

// All its keys and strings, each on a line.
std::string words_of_file(const TomlValue& root) {
  std::string text = root.key + "\n" + root.text + "\n";
  for (const TomlValue& each : root.items) text += words_of_file(each);
  return text;
}

}  // namespace

std::string public_names_of(sim::Programs programs) {
  std::string text;
  for (sim::ProgramSection* const each : programs.sections()) {
    text +=
        fmt::format("{}\n{}\n{}\n{}\n{}\n", each->name, fmt::join(each->numbered_names(), "\n"),
                    fmt::join(each->aliases, "\n"), each->container.image.text, each->directory);
    for (const std::string* const path : sources_of(*each)) text += *path + "\n";
  }
  return text;
}

void add_secrets_of_services(const ComposeServices& services, const TomlValue& root,
                             const sim::Programs& programs) {
  if (services.secrets.empty()) return;
  sim::add_secrets(services.secrets,
                   {services.shown.files + words_of_file(root),
                    services.shown.names + public_names_of(programs), services.shown.directory});
}

void add_passed_variables(const sim::Programs& programs) {
  std::vector<sim::Secret> secrets;
  sim::PublicTexts shown{.names = public_names_of(programs)};
  for (const auto* const group : {&programs.nodes, &programs.clients}) {
    for (const sim::ProgramSection& program : *group) {
      if (!program.run.place.starts_with("--")) continue;
      shown.scripts += take_assigned_variables(program.run.text, secrets) + "\n";
      for (const std::string& each : program.environment) {
        const std::string name = each.substr(0, each.find('='));
        if (auto value = variable_of_caller(name)) secrets.push_back({name, *value, {name}});
      }
    }
  }
  sim::add_secrets(std::move(secrets), std::move(shown));
}

std::optional<std::string> read_secret_file(const std::string& path) {
  const os::TreeScope scope;
  os::use_tree(nullptr);
  return os::current_tree()->read(path, sim::scenario_bytes_max);
}

void FileExtension::resolve_secrets(TomlValue& root, std::string_view file,
                                    sim::Reading& reading) const {
  const auto section = std::ranges::find(root.items, "secrets", &TomlValue::key);
  if (section == root.items.end() || !require_section(*section, reading.problems)) return;
  const std::string directory = directory_of_secrets(root, file);
  std::map<std::string, sim::SecretSource> sources;
  std::vector<sim::Secret> secrets;
  for (const TomlValue& entry : section->items) {
    const auto& source = sources[entry.key] = read_secret_source(entry, reading.problems);
    const sim::SecretSource absolute = source_from(source, directory);
    if (!absolute.file.empty()) sim::add_secret_file(absolute.file);
    if (const TomlValue* const included = entry.find("value")) {
      secrets.push_back({entry.key, included->text, absolute, true, {}, true});
    } else if (auto value = find_secret_value(*this, entry.key, source, directory)) {
      secrets.push_back({entry.key, std::move(*value), absolute, true});
    }
  }
  root.items.erase(section);
  const std::string words = words_of_file(root);
  std::set<std::string> lacking;
  const auto value_of = [&](std::string_view name) -> std::optional<std::string_view> {
    const auto found = std::ranges::find(secrets, name, &sim::Secret::name);
    if (found != secrets.end()) return found->value;
    if (sources.contains(std::string(name))) lacking.emplace(name);
    return std::nullopt;
  };
  change_texts(root,
               [&](const std::string& text) { return sim::with_secret_values(text, value_of); });
  if (!lacking.empty() && !reading.problems.first(""))
    fail_without_secrets(name_for_messages(file), lacking, sources);
  std::string hosts;
  for (const char* const group : {"node", "client"}) {
    const TomlValue* const all = root.find(group);
    if (all == nullptr) continue;
    for (const TomlValue& each : all->items) hosts += each.key + "\n";
  }
  sim::add_secrets(std::move(secrets), {words, hosts, directory});
}

}  // namespace piccolo::programs
