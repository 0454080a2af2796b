#include "program_digests.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <sstream>

#include "file_extension.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/config/toml.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "run/file_digest.hpp"
#include "simple_command.hpp"

namespace piccolo::programs {
namespace {

// Absolute, without links.
std::filesystem::path real_directory(const std::filesystem::path& directory) {
  return std::filesystem::weakly_canonical(std::filesystem::current_path() / directory / ".");
}

std::string commands_of(const std::vector<sim::ProgramSection>& programs) {
  std::vector<std::string> texts;
  texts.reserve(programs.size());
  for (const sim::ProgramSection& each : programs)
    texts.push_back(fmt::format("`{}={}`", each.name, each.run.text));
  return texts.empty() ? "none" : fmt::format("{}", fmt::join(texts, ", "));
}

// Each of them may name a file.
std::vector<std::string> words_in(const sim::ProgramSection& program) {
  std::string text = fmt::format("{} {} {} {}", program.init.text, program.run.text,
                                 program.ready.text, program.upgrade.text);
  std::vector<std::string> words = split_simple_command(program.run.text, program.environment)
                                       .value_or(std::vector<std::string>());
  std::ranges::replace_if(
      text, [](char c) { return std::string_view(";|&<>()'\"=").contains(c); }, ' ');
  std::istringstream stream(text);
  for (std::string word; stream >> word;) words.push_back(word);
  return words;
}

// `path` is absolute.
void record_digest(const std::filesystem::path& path, const std::filesystem::path& base,
                   sim::Repro& repro) {
  const std::filesystem::path normal = path.lexically_normal();
  const std::filesystem::path inside = normal.lexically_relative(base);
  const std::string name = !inside.empty() && *inside.begin() != ".." ? inside : normal;
  if (has_control_characters(name)) return;
  if (const auto digest = sim::file_digest(normal)) repro.digests[name] = *digest;
}

std::string warning(std::string_view text) { return fmt::format("warning: {}\n", one_line(text)); }

}  // namespace

std::vector<std::string> FileExtension::input_files(const sim::Scenario& scenario) const {
  std::vector<std::string> files;
  sim::Programs programs = scenario.programs;
  for (const sim::ProgramSection* const program : programs.sections()) {
    const std::filesystem::path directory = real_directory(program->directory);
    for (const std::string& word : words_in(*program)) {
      const std::string path = (directory / word).lexically_normal();
      std::error_code ignored;
      if (std::filesystem::is_regular_file(path, ignored) && std::ranges::count(files, path) == 0)
        files.push_back(path);
    }
  }
  return files;
}

// Records digests, and makes the directories relative to `file`, or absolute if there is none.
bool FileExtension::record_inputs(sim::Scenario& scenario, std::span<const std::string> loaded,
                                  const std::optional<std::string>& file) const {
  if (scenario.programs.nodes.empty()) return true;
  const std::filesystem::path base = real_directory(scenario.programs.nodes.front().directory);
  for (const std::string& path : loaded) record_digest(path, base, *scenario.repro);
  for (const std::string& path : input_files(scenario)) record_digest(path, base, *scenario.repro);
  for (sim::ProgramSection* const program : scenario.programs.sections()) {
    std::filesystem::path directory = real_directory(program->directory);
    if (file) {
      directory = std::filesystem::relative(
          directory, real_directory(std::filesystem::path(*file).parent_path()));
    }
    program->directory = directory == "." ? "" : directory;
  }
  if (parse_toml(sim::to_toml(scenario, ""))) return true;
  scenario.programs = {};
  scenario.repro->digests.clear();
  return false;
}

void find_moved_programs(sim::Scenario& scenario) {
  if (!scenario.repro || scenario.programs.nodes.empty()) return;
  const auto files_in = [&scenario](const std::filesystem::path& directory) {
    std::error_code ignored;
    if (!std::filesystem::is_directory(directory / ".", ignored)) return std::ptrdiff_t{-1};
    return std::ranges::count_if(scenario.repro->digests, [&](const auto& each) {
      return std::filesystem::exists(directory / each.first, ignored);
    });
  };
  const std::string recorded = scenario.programs.nodes.front().directory;
  if (files_in(".") <= files_in(recorded)) return;
  for (sim::ProgramSection* const program : scenario.programs.sections()) {
    if (program->directory == recorded) program->directory.clear();
  }
}

std::string program_changes(const sim::Scenario& scenario, const sim::Programs& recorded) {
  std::string text;
  if (!scenario.repro || recorded.nodes.empty()) return text;
  const auto compare = [&text](std::string_view what, const std::string& then,
                               const std::string& now) {
    if (then == now) return;
    text += warning(fmt::format("the {} have changed since the repro file was written: {}, not {}",
                                what, now, then));
  };
  compare("nodes", commands_of(recorded.nodes), commands_of(scenario.programs.nodes));
  compare("clients", commands_of(recorded.clients), commands_of(scenario.programs.clients));
  const std::filesystem::path base = recorded.nodes.front().directory;
  for (const auto& [path, digest] : scenario.repro->digests) {
    const auto now = sim::file_digest(base / path);
    if (now == digest) continue;
    text += warning(fmt::format("`{}` has {} since the repro file was written", path,
                                now ? "changed" : "been removed"));
  }
  return text;
}

std::string FileExtension::replaced_inputs(const sim::Scenario& scenario,
                                           std::span<const std::string> loaded) const {
  std::string text;
  if (!scenario.repro || scenario.programs.nodes.empty()) return text;
  sim::Repro now;
  const std::filesystem::path base = real_directory(scenario.programs.nodes.front().directory);
  for (const std::string& path : loaded) record_digest(path, base, now);
  const auto& recorded = scenario.repro->digests;
  for (const auto& file : now.digests) {
    const auto was_replaced = [&file](const auto& old) {
      return old.second != file.second && std::filesystem::path(old.first).filename() ==
                                              std::filesystem::path(file.first).filename();
    };
    const auto old = std::ranges::find_if(recorded, was_replaced);
    if (recorded.contains(file.first) || old == recorded.end()) continue;
    text += warning(
        fmt::format("a program has changed since the repro file was written: `{}`, not `{}`",
                    file.first, old->first));
  }
  return text;
}

}  // namespace piccolo::programs
