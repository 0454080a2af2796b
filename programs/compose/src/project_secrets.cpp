#include "project_secrets.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "compose_keys.hpp"
#include "piccolo/compose/services.hpp"
#include "piccolo/config/text_input.hpp"
#include "piccolo/sim/usage.hpp"
#include "secret_keys.hpp"

namespace piccolo::compose {
namespace {

bool is_complete(const Value* value) {
  return value != nullptr && !value->scalar.text.empty() && value->scalar.unset.empty();
}

const Value* complete_text(const Value& mapping, std::string_view key) {
  const Value* const value = mapping.kind == Value::Kind::mapping ? mapping.find(key) : nullptr;
  return is_complete(value) ? value : nullptr;
}

// These choose files and services, which messages must be able to name.
bool is_compose_setting(std::string_view name) {
  constexpr std::array<std::string_view, 6> settings{
      "COMPOSE_FILE",     "COMPOSE_PATH_SEPARATOR", "COMPOSE_ENV_FILES", "COMPOSE_DISABLE_ENV_FILE",
      "COMPOSE_PROFILES", "COMPOSE_PROJECT_NAME"};
  return std::ranges::count(settings, name) > 0;
}

// Also those that no service mounts: a program on the machine can read their files.
void add_declared_secrets(const Project& project, std::vector<sim::Secret>& secrets) {
  const Value* const all = project.root().find("secrets");
  if (all == nullptr) return;
  for (const Value& each : all->items) {
    if (const Value* const file = complete_text(each, "file")) {
      const std::string path = file->path();
      secrets.push_back(
          {each.key, programs::read_secret_file(path).value_or(""), {.file = path}, true});
    }
    const Value* const variable = complete_text(each, "environment");
    for (sim::Secret& secret : secrets)
      secret.is_declared |= variable != nullptr && secret.source.variable == variable->text();
  }
}

// Of the services that do not run. Their files need not exist or be valid.
void add_unread_env_files(const Project& project, std::vector<sim::Secret>& secrets) {
  const auto is_read = [&project](const std::string& path) {
    return std::ranges::any_of(project.env_files(), [&path](const Project::EnvFile& each) {
      return each.source.file == path;
    });
  };
  for (const Value& service : project.root().entries_of("services")) {
    const Value* const files = service.find("env_file");
    if (files == nullptr) continue;
    for (const Value& each : files->items) {
      const Value* const path = each.kind == Value::Kind::mapping ? each.find("path") : &each;
      if (!is_complete(path) ||
          (path->text().starts_with('~') && !project.variables().contains("HOME")) ||
          is_read(path->path()))
        continue;
      sim::SecretSource source{.file = path->path(),
                               .context = project.variable_files(),
                               .is_raw = complete_text(each, "format") != nullptr};
      const auto variables = read_variables(source);
      const std::string text =
          variables ? "" : programs::read_secret_file(source.file).value_or("");
      secrets.push_back({"env", text, {.file = source.file}});
      if (!variables) continue;
      for (const auto& [name, value] : *variables) {
        source.variable = name;
        secrets.push_back({name, value, source});
      }
    }
  }
}

}  // namespace

std::vector<sim::Secret> secrets_of(const Project& project,
                                    const programs::ComposeRequest& request) {
  std::vector<sim::Secret> secrets;
  std::vector<sim::Secret> unused;
  for (const auto& [name, value] : variables_in(request.environment)) {
    if (project.has_used(name, value.text) && !is_compose_setting(name))
      secrets.push_back({name, value.text, {name}});
  }
  for (const Project::EnvFile& file : project.env_files()) {
    for (const auto& [name, value] : file.variables) {
      if (is_compose_setting(name)) continue;
      sim::SecretSource source = file.source;
      source.variable = name;
      (file.is_of_service || project.has_used(name, value.text) ? secrets : unused)
          .push_back({name, value.text, std::move(source)});
    }
    unused.push_back({"", "", file.source});  // the file is secret, even if it has only comments
  }
  std::ranges::move(unused, std::back_inserter(secrets));
  add_unread_env_files(project, secrets);
  add_declared_secrets(project, secrets);
  return secrets;
}

std::optional<std::map<std::string, std::string>> read_variables(
    const sim::SecretSource& source) try {
  Variables outer = variables_in(programs::user_environment());
  const Lookup lookup = [&outer](std::string_view name) { return find_variable(outer, name); };
  Budget budget;
  const auto add = [&](const std::string& path, bool is_raw, Variables& into) {
    const std::optional<std::string> bytes = programs::read_secret_file(path);
    const auto text = clean_text(bytes.value_or(""));
    if (!bytes || !text) return false;
    read_env_file(*text, {path}, is_raw ? EnvFormat::raw : EnvFormat::dotenv, lookup, into, budget);
    return true;
  };
  Variables context;
  for (const std::string& each : source.context) add(each, false, context);
  outer.merge(context);
  Variables own;
  if (!add(source.file, source.is_raw, own)) return std::nullopt;
  std::map<std::string, std::string> values;
  for (auto& [name, value] : own) values[name] = std::move(value.text);
  return values;
} catch (const sim::UsageError&) {
  return std::nullopt;
}

}  // namespace piccolo::compose
