#include "secret_files.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <string_view>
#include <utility>

#include "piccolo/compose/services.hpp"
#include "piccolo/os/image_paths.hpp"
#include "secret_keys.hpp"
#include "secrets/credentials.hpp"
#include "secrets/secret_texts.hpp"
#include "trace/traffic/secrets.hpp"

namespace piccolo::bundle {
namespace {

constexpr std::array<std::string_view, 12> credential_stores{
    ".git/config",      ".git/config.worktree",
    ".git/credentials", ".git-credentials",
    ".gitconfig",       ".netrc",
    ".npmrc",           ".pypirc",
    ".pgpass",          ".docker/config.json",
    ".aws/credentials", ".cargo/credentials.toml"};

// `.env` and `.env.local`, but not the samples that projects publish.
bool is_dotenv_file(const std::filesystem::path& path) {
  constexpr std::array<std::string_view, 4> samples{".example", ".sample", ".template", ".dist"};
  const std::string name = path.filename();
  return (name == ".env" || name == ".envrc" || name.starts_with(".env.")) &&
         std::ranges::count(samples, path.extension().native()) == 0;
}

// Submodules have their settings below `.git/modules`.
bool is_credential_store(const std::string& path) {
  const auto is_named = [&path](std::string_view name) {
    return path.ends_with("/" + std::string(name));
  };
  return std::ranges::any_of(credential_stores, is_named) ||
         (path.contains("/.git/") && (is_named("config") || is_named("config.worktree")));
}

// These files also have settings, and their formats say which values are credentials.
std::vector<std::string> credentials_in(const std::string& path, std::string_view text) {
  std::vector<std::string> credentials;
  for (const std::string_view line : sim::fields_between(text, "\r\n")) {
    credentials.emplace_back(sim::credential_of_url(line));
    if (path.ends_with(".pgpass")) credentials.emplace_back(line.substr(line.rfind(':') + 1));
    const std::vector<std::string_view> words = sim::fields_between(line, " \t=\":,{}");
    for (std::size_t at = 0; at + 1 < words.size(); ++at) {
      if (words[at] == "extraheader" || words[at] == "extraHeader") {
        credentials.emplace_back(words.back());
        break;
      }
      if (sim::traffic::is_secret_name(words[at])) credentials.emplace_back(words[at + 1]);
    }
  }
  std::erase(credentials, "");
  return credentials;
}

void add_credential_store(const std::filesystem::path& path, const ProjectFiles& from,
                          std::vector<sim::Secret>& secrets) {
  const std::optional<std::string> text = from.read(path);
  if (!text) return;
  sim::add_secret_file(path);
  std::vector<std::string> credentials = credentials_in(path, *text);
  if (credentials.empty()) return;
  std::string name = path.filename();
  if (!name.starts_with('.')) name = path.parent_path().filename().native() + "_" + name;
  if (name.starts_with('.')) name.erase(0, 1);
  secrets.push_back({name, *text, {.file = path}, true, std::move(credentials)});
}

// A checkout can keep its token in a file that `.git/config` includes.
void add_included_git_files(const std::filesystem::path& config, const ProjectFiles& from,
                            std::vector<sim::Secret>& secrets) {
  const std::string text = from.read(config).value_or("");
  for (const std::string_view line : sim::fields_between(text, "\r\n")) {
    const std::size_t equals = line.find('=');
    if (equals == std::string_view::npos || sim::without_quoting(line.substr(0, equals)) != "path")
      continue;
    const std::filesystem::path path =
        config.parent_path() / sim::without_quoting(line.substr(equals + 1));
    add_credential_store(from.bundle != nullptr ? path.lexically_normal() : path, from, secrets);
  }
}

// If it is not in the format of Compose, all its lines are secret.
void add_dotenv_file(const std::string& path, const ProjectFiles& from,
                     std::vector<sim::Secret>& secrets) {
  const std::optional<std::string> text = from.read(path);
  if (!text) return;
  sim::add_secret_file(path);
  const auto variables = compose::read_variables({.file = from.real_file(path)});
  if (!variables) return secrets.push_back({"env", *text, {.file = path}});
  for (const auto& [name, value] : *variables) secrets.push_back({name, value, {name, path}});
}

void add_file_of_secrets(const std::filesystem::path& path, const ProjectFiles& from,
                         std::vector<sim::Secret>& secrets) {
  if (is_dotenv_file(path)) add_dotenv_file(path, from, secrets);
  if (is_credential_store(path)) add_credential_store(path, from, secrets);
  if (path.native().ends_with("/.git/config")) add_included_git_files(path, from, secrets);
}

// Earlier releases have put these files into bundles, and so does --bundle-include.
std::vector<sim::Secret> secrets_in_bundle(const ProjectFiles& project) {
  std::vector<sim::Secret> secrets;
  if (project.bundle == nullptr) return secrets;
  for (const auto& [path, content] : project.bundle->bundle().files.contents) {
    if (holds_secrets(path) && !project.bundle->overlaid(path))
      add_file_of_secrets(path, project, secrets);
  }
  for (sim::Secret& each : secrets) each.is_in_bundle = true;
  return secrets;
}

}  // namespace

bool holds_secrets(const std::string& path) {
  return !sim::shows_secrets() &&
         (sim::is_secret_file(path) ||
          (!os::image_of_path(path) && (is_dotenv_file(path) || is_credential_store(path))));
}

void add_secrets_in(const std::vector<std::string>& paths, const sim::Scenario& scenario,
                    const ProjectFiles& project) {
  std::set<std::filesystem::path> files;
  for (const std::filesystem::path path : paths) {
    files.insert(path);
    for (const std::string_view each : credential_stores) files.insert(path / each);
    std::error_code error;
    for (std::filesystem::directory_iterator each(path, error), end; !error && each != end;
         each.increment(error)) {
      if (is_dotenv_file(each->path())) files.insert(each->path());
    }
  }
  std::vector<sim::Secret> secrets = secrets_in_bundle(project);
  for (const std::filesystem::path& each : files) add_file_of_secrets(each, {}, secrets);
  if (secrets.empty() && sim::known_secrets().empty()) return;
  sim::add_secrets(std::move(secrets), public_texts_of(scenario.programs, project));
}

}  // namespace piccolo::bundle
