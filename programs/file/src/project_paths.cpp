#include "project_paths.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <ranges>
#include <string_view>
#include <vector>

#include "container_values.hpp"
#include "file_extension.hpp"
#include "piccolo/config/toml.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "piccolo/sim/shell.hpp"

namespace piccolo::programs {
namespace {

constexpr std::string_view own_directory = "$PWD";

std::vector<std::string> entries_of(std::string_view path) {
  std::vector<std::string> entries;
  for (const auto each : std::views::split(path, ':')) entries.emplace_back(std::string_view(each));
  return entries;
}

std::string normal_path(const std::filesystem::path& path) {
  std::string normal = path.lexically_normal();
  if (normal.size() > 1 && normal.ends_with('/')) normal.pop_back();
  return normal;
}

// Such a directory also has what belongs to no project.
bool is_home_or_above(const std::string& directory) {
  const char* const home = std::getenv("HOME");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  std::error_code ignored;
  const std::string real = std::filesystem::weakly_canonical(home != nullptr ? home : "/", ignored);
  return directory == "/" || directory == "/tmp" || os::is_within(real, directory);
}

std::optional<std::string> repository_of(std::filesystem::path directory) {
  std::error_code ignored;
  for (; !is_home_or_above(directory); directory = directory.parent_path()) {
    if (exists(directory / ".git", ignored)) return directory;
  }
  return std::nullopt;
}

// If `is_chosen` says so.
template <class Chooser>
void make_sources_relative(sim::ProgramSection& section, const Chooser& is_chosen) {
  for (std::string* const each : sources_of(section)) {
    if (!is_chosen(*each)) continue;
    *each = std::filesystem::path(*each).lexically_relative(real_directory(section.directory));
    if (!is_written_as_path(*each)) each->insert(0, "./");
  }
}

}  // namespace

std::vector<std::string*> sources_of(sim::ProgramSection& section) {
  std::vector<std::string*> paths;
  if (is_written_as_path(section.container.image.text))
    paths.push_back(&section.container.image.text);
  for (sim::ProgramSection::Mount& each : section.mounts) {
    if (each.kind == sim::ProgramSection::Mount::Kind::bind) paths.push_back(&each.source);
  }
  return paths;
}

void make_sources_absolute(sim::ProgramSection& section) {
  for (std::string* const each : sources_of(section))
    *each = normal_path(std::filesystem::path(real_directory(section.directory)) / *each);
}

std::string real_directory(const std::string& directory) {
  if (std::optional<std::string> found = os::current_tree()->resolve(directory)) return *found;
  return normal_path(std::filesystem::current_path() / directory);
}

// The repository, or else the directory that has those of all programs.
sim::Project FileExtension::project_of(const sim::Scenario& scenario) const {
  sim::Programs programs = scenario.programs;
  if (programs.nodes.empty()) return {};
  const std::string base = real_directory(programs.nodes.front().directory);
  std::filesystem::path common = base;
  for (const sim::ProgramSection* const each : programs.sections()) {
    const std::string directory = real_directory(each->directory);
    while (!os::is_within(directory, common.native())) common = common.parent_path();
  }
  const std::string root = is_home_or_above(common) ? base : common.native();
  return {base, root == "/" ? "" : repository_of(root).value_or(root)};
}

bool FileExtension::prepare_repro(sim::Scenario& scenario,
                                  const std::optional<std::string>& directory) const {
  if (scenario.programs.nodes.empty()) return true;
  const sim::Project project = project_of(scenario);
  for (sim::ProgramSection* const program : scenario.programs.sections()) {
    make_sources_relative(*program,
                          [&](const std::string& path) { return project.contains(path); });
    std::filesystem::path own = real_directory(program->directory);
    if (directory) own = own.lexically_relative(*directory);
    program->directory = own == "." ? "" : own;
  }
  if (parse_toml(sim::to_toml(scenario, ""))) return true;
  scenario.programs = {};
  return false;
}

void make_paths_relative(sim::Programs& programs, const sim::Project& project) {
  for (sim::ProgramSection* const program : programs.sections()) {
    std::vector<std::string> entries = entries_of(program->path);
    for (std::string& each : entries) {
      if (!each.starts_with('/')) continue;
      std::error_code ignored;
      std::filesystem::path entry = normal_path(each);
      if (!project.contains(entry.native())) entry = weakly_canonical(entry, ignored);
      if (!project.contains(entry.native())) continue;
      const std::string relative = entry.lexically_relative(real_directory(program->directory));
      each = relative == "." ? std::string(own_directory) : os::path_in(own_directory, relative);
    }
    program->path = fmt::format("{}", fmt::join(entries, ":"));
  }
}

std::string search_path_of(const sim::ProgramSection& section) {
  if (!section.path.contains(own_directory)) return section.path;
  std::vector<std::string> entries = entries_of(section.path);
  for (std::string& each : entries) {
    if (os::is_within(each, own_directory))
      each = normal_path(real_directory(section.directory) + each.substr(own_directory.size()));
  }
  return fmt::format("{}", fmt::join(entries, ":"));
}

void find_moved_programs(sim::Scenario& scenario) {
  if (!scenario.repro || scenario.programs.nodes.empty()) return;
  const auto files_in = [&scenario](const std::filesystem::path& directory) {
    std::error_code ignored;
    if (!std::filesystem::is_directory(directory / ".", ignored)) return std::ptrdiff_t{-1};
    return std::ranges::count_if(scenario.repro->digests, [&](const auto& each) {
      const std::string name = os::unescape_field(each.first).value_or(each.first);
      return std::filesystem::exists(directory / name, ignored);
    });
  };
  const std::string recorded = scenario.programs.nodes.front().directory;
  if (files_in(".") <= files_in(recorded)) return;
  for (sim::ProgramSection* const program : scenario.programs.sections()) {
    const std::string moved =
        std::filesystem::absolute(std::filesystem::path(program->directory) / ".")
            .lexically_normal()
            .lexically_relative(std::filesystem::absolute(std::filesystem::path(recorded) / ".")
                                    .lexically_normal());
    make_sources_relative(*program, [&recorded](const std::string& path) {
      std::error_code ignored;
      return !std::filesystem::exists(path, ignored) ||
             os::is_within(path, real_directory(recorded));
    });
    program->directory = program->directory == recorded ? "" : normal_path(moved);
    make_sources_absolute(*program);
  }
}

void bypass_hidden_directories(sim::Programs& programs) {
  for (sim::ProgramSection* const each : programs.sections()) {
    if (os::current_tree()->resolve(each->directory)) continue;
    std::error_code error;
    const std::filesystem::path real = std::filesystem::canonical(each->directory, error);
    if (!error) each->directory = real;
  }
}

void extend_paths_of_repro(sim::Scenario& scenario, const sim::Project& project) {
  if (!scenario.repro) return;
  const bool lacks_file = std::ranges::any_of(scenario.repro->digests, [&](const auto& each) {
    const std::string name = os::unescape_field(each.first).value_or(each.first);
    std::error_code ignored;
    return !name.ends_with("**") && !sim::is_in_image(each.first) &&
           !exists(symlink_status(std::filesystem::path(project.directory) / name, ignored));
  });
  if (!lacks_file) return;
  for (sim::ProgramSection* const program : scenario.programs.sections()) {
    const std::vector<std::string> recorded = entries_of(search_path_of(*program));
    for (const std::string& each : entries_of(sim::search_path())) {
      if (std::ranges::count(recorded, each) == 0) program->path += ":" + each;
    }
  }
}

}  // namespace piccolo::programs
