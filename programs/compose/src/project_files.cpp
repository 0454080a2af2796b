// Chooses the files of a project, from the request and from settings such as `COMPOSE_FILE`.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <ranges>

#include "piccolo/config/printable.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/sim/usage.hpp"
#include "project.hpp"
#include "variables.hpp"

namespace piccolo::compose {
namespace {

bool has_standard_name(const std::string& path) {
  return std::ranges::count(programs::standard_compose_files,
                            std::filesystem::path(path).filename().native()) > 0;
}

std::optional<std::string> override_file_in(const std::string& directory) {
  for (const char* const name : {"compose.override.yml", "compose.override.yaml",
                                 "docker-compose.override.yml", "docker-compose.override.yaml"}) {
    if (std::string path = os::path_in(directory, name); is_file(path)) return path;
  }
  return std::nullopt;
}

}  // namespace

std::string Project::setting(std::string_view name) const {
  const Text* const found = find_variable(variables(), name);
  if (found != nullptr && !found->unset.empty()) throw sim::UsageError(found->unset);
  return found != nullptr ? found->text : "";
}

bool Project::is_on(std::string_view setting_name) const {
  constexpr std::array<std::string_view, 6> on{"1", "t", "true", "y", "yes", "on"};
  constexpr std::array<std::string_view, 7> off{"", "0", "f", "false", "n", "no", "off"};
  std::string word = setting(setting_name);
  for (char& each : word) each = static_cast<char>(std::tolower(static_cast<unsigned char>(each)));
  if (std::ranges::count(on, word) > 0) return true;
  if (std::ranges::count(off, word) > 0) return false;
  throw sim::UsageError(fmt::format("{}: the variable `{}` must be `true` or `false`; correct it",
                                    origin_, setting_name));
}

std::vector<Project::File> Project::files_of_setting(std::string_view name,
                                                     std::string_view separator,
                                                     const std::string& directory) const {
  std::vector<File> files;
  const std::string paths = setting(name);
  for (const auto each : std::views::split(paths, separator)) {
    if (each.empty()) continue;
    const std::string_view path(each);
    const std::string named_at = fmt::format("{}: in the variable `{}`", origin_, name);
    files.push_back({path_from(directory, path), named_at});
    if (is_file(files.back().path) || !path.contains(';')) continue;
    throw sim::UsageError(fmt::format("{}: there is no `{}`; separate its files with `{}`",
                                      named_at, printable(path, 200), printable(separator)));
  }
  return files;
}

std::vector<Project::File> Project::default_env_file(const std::string& directory) const {
  const std::string path = os::path_in(directory, ".env");
  if (!is_file(path)) return {};
  return {{path, shown_path(path)}};
}

// What was read before wins over these files.
void Project::read_env_files(const std::vector<File>& files) {
  variables_.front() = with_env_files(std::move(variables_.front()), files);
  std::vector<std::string> paths;
  paths.reserve(files.size());
  for (const File& each : files) paths.push_back(each.path);
  variable_files_.insert(variable_files_.begin(), paths.begin(), paths.end());
}

// Returns whether `.env` counts. As in Compose, only the environment decides that.
bool Project::read_settings(const programs::ComposeRequest& request) {
  variables_.push_back(variables_in(request.environment));
  std::vector<File> files;
  for (const sim::ShellCommand& each : request.env_files) {
    files.push_back({path_from(std::filesystem::current_path().native(), each.text), each.place});
    docker_command_.insert(docker_command_.end(), {"--env-file", shown_path(files.back().path)});
  }
  if (files.empty()) {
    files = files_of_setting("COMPOSE_ENV_FILES", ",", directory_);
    if (!files.empty()) honoured_.insert("COMPOSE_ENV_FILES");
  }
  if (!setting("COMPOSE_DISABLE_ENV_FILE").empty()) honoured_.insert("COMPOSE_DISABLE_ENV_FILE");
  if (request.profiles.empty()) honoured_.insert("COMPOSE_PROFILES");
  const bool has_default = files.empty() && !is_on("COMPOSE_DISABLE_ENV_FILE");
  read_env_files(has_default ? default_env_file(directory_) : files);
  return has_default;
}

// Also sets the directory and the variables. Paths in settings begin where the user would call
// `docker compose`: beside the first file of the request.
std::vector<Project::File> Project::choose_files(const programs::ComposeRequest& request) {
  const std::string here = std::filesystem::current_path();
  std::vector<File> files;
  files.reserve(request.files.size());
  for (const sim::ShellCommand& each : request.files)
    files.push_back({path_from(here, each.text), each.place});
  const std::string start = directory_ = directory_of(files.front().path);
  const bool has_default_env_file = read_settings(request);
  const bool is_standard = request.finds_override && has_standard_name(files.front().path);
  const std::string given = setting("COMPOSE_PATH_SEPARATOR");
  const std::string separator = given.empty() ? ":" : given;
  if (is_standard && !setting("COMPOSE_FILE").empty()) {
    files = files_of_setting("COMPOSE_FILE", separator, start);
    if (files.empty())
      throw sim::UsageError(origin_ + ": the variable `COMPOSE_FILE` names no file; unset it");
    for (const File& each : files) chosen_files_.push_back(each.path);
    directory_ = directory_of(files.front().path);
    if (has_default_env_file && directory_ != start) read_env_files(default_env_file(directory_));
  } else if (const auto path = is_standard ? override_file_in(start) : std::nullopt) {
    files.push_back({*path, files.front().named_at});
  }
  if (is_standard || names_files(files, separator)) honoured_.insert("COMPOSE_FILE");
  if (is_standard && start == here) return files;
  std::vector<std::string> options;
  for (const File& each : files) options.insert(options.end(), {"-f", shown_path(each.path)});
  docker_command_.insert(docker_command_.begin() + 2, options.begin(), options.end());
  return files;
}

// Whether `COMPOSE_FILE` has exactly these, as it does after `init`. Its paths can begin in any
// directory above the project's.
bool Project::names_files(const std::vector<File>& files, std::string_view separator) const {
  const Text* const paths = find_variable(variables(), "COMPOSE_FILE");
  if (paths == nullptr) return false;
  for (std::string start = directory_;; start = directory_of(start)) {
    const auto is_same = [&start](const auto& path, const File& file) {
      return path_from(start, std::string_view(path)) == file.path;
    };
    if (std::ranges::equal(std::views::split(paths->text, separator), files, is_same)) return true;
    if (start == "/") return false;
  }
}

std::string Project::note_on_settings() const {
  std::string note;
  if (!chosen_files_.empty()) {
    const auto shown = [](const std::string& path) { return printable(shown_path(path), 200); };
    note = fmt::format("note: COMPOSE_FILE has chosen the Compose files: {}\n",
                       fmt::join(chosen_files_ | std::views::transform(shown), ", "));
  }
  std::vector<std::string> ignored;
  for (const auto& [name, value] : variables()) {
    if (name.starts_with("COMPOSE_") && !value.text.empty() && !honoured_.contains(name))
      ignored.push_back(printable(name));
  }
  if (ignored.empty()) return note;
  return note + fmt::format("note: ignored as settings of Compose: {}\n", fmt::join(ignored, ", "));
}

}  // namespace piccolo::compose
