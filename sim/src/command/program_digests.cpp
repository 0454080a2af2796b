#include "command/program_digests.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/checksum.hpp"
#include "run/scenario/command_text.hpp"

namespace piccolo::sim {
namespace {

// Absolute, without links.
std::filesystem::path real_directory(const std::filesystem::path& directory) {
  return std::filesystem::weakly_canonical(std::filesystem::current_path() / directory / ".");
}

// Files are read in blocks; the checksum of each is the seed of the next. Nothing for what is not a
// readable regular file.
std::optional<std::string> digest_of(const std::filesystem::path& path) {
  constexpr std::size_t block_bytes = std::size_t{1} << 20U;
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return std::nullopt;
  std::ifstream file(path, std::ios::binary);
  std::string block(block_bytes, '\0');
  std::uint64_t sum = 0;
  while (file.read(block.data(), block_bytes).gcount() > 0) {
    const auto size = static_cast<std::size_t>(file.gcount());
    sum = checksum(std::as_bytes(std::span(block.data(), size)), sum);
  }
  if (!file.eof()) return std::nullopt;
  return fmt::format("xxh3:{:016x}", sum);
}

std::string commands_of(const std::vector<ProgramCommand>& programs) {
  std::vector<std::string> texts;
  texts.reserve(programs.size());
  for (const ProgramCommand& each : programs)
    texts.push_back(fmt::format("`{}={}`", each.name, join_command(each.words)));
  return texts.empty() ? "none" : fmt::format("{}", fmt::join(texts, ", "));
}

}  // namespace

void record_programs(Scenario& scenario, std::span<const std::string> loaded,
                     const std::string& file) {
  Programs& programs = scenario.programs;
  if (programs.nodes.empty()) return;
  const std::filesystem::path directory = real_directory(programs.directory);
  std::vector<std::string> paths(loaded.begin(), loaded.end());
  for (const auto* const commands : {&programs.nodes, &programs.clients}) {
    for (const ProgramCommand& each : *commands)
      paths.insert(paths.end(), each.words.begin(), each.words.end());
  }
  for (const std::string& each : paths) {
    const std::filesystem::path path = (directory / each).lexically_normal();
    const std::filesystem::path inside = path.lexically_relative(directory);
    const bool is_inside = !inside.empty() && *inside.begin() != "..";
    if (has_control_characters(each)) continue;
    if (const auto digest = digest_of(path))
      scenario.repro->digests[is_inside ? inside : path] = *digest;
  }
  programs.directory = std::filesystem::relative(
      directory, real_directory(std::filesystem::path(file).parent_path()));
  if (programs.directory == ".") programs.directory.clear();
}

void find_moved_programs(Scenario& scenario) {
  if (!scenario.repro) return;
  const auto files_in = [&scenario](const std::filesystem::path& directory) {
    std::error_code ignored;
    if (!std::filesystem::is_directory(directory / ".", ignored)) return std::ptrdiff_t{-1};
    return std::ranges::count_if(scenario.repro->digests, [&](const auto& each) {
      return std::filesystem::exists(directory / each.first, ignored);
    });
  };
  if (files_in(".") > files_in(scenario.programs.directory)) scenario.programs.directory.clear();
}

std::vector<std::string> program_changes(const Scenario& scenario, const Programs& recorded) {
  std::vector<std::string> changes;
  if (!scenario.repro || recorded.nodes.empty()) return changes;
  const auto compare = [&changes](std::string_view what, const std::vector<ProgramCommand>& then,
                                  const std::vector<ProgramCommand>& now) {
    if (then == now) return;
    changes.push_back(
        fmt::format("the {} have changed since the repro file was written: {}, not {}", what,
                    commands_of(now), commands_of(then)));
  };
  compare("nodes", recorded.nodes, scenario.programs.nodes);
  compare("clients", recorded.clients, scenario.programs.clients);
  for (const auto& [path, digest] : scenario.repro->digests) {
    const auto now = digest_of(std::filesystem::path(scenario.programs.directory) / path);
    if (now == digest) continue;
    changes.push_back(fmt::format("`{}` has {} since the repro file was written", path,
                                  now ? "changed" : "been removed"));
  }
  return changes;
}

}  // namespace piccolo::sim
