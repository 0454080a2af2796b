#include "command/campaign_identity.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <span>
#include <system_error>
#include <utility>

#include "command/world_flags.hpp"
#include "piccolo/core/checksum.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/os/image_paths.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "run/file_digest.hpp"
#include "run/world_extension.hpp"
#include "search/run_seeds.hpp"

namespace piccolo::sim {
namespace {

// Outside a repository, the file's name and that of its directory.
std::string path_in_repository(const std::string& file) {
  std::error_code ignored;
  const std::filesystem::path path = std::filesystem::absolute(file, ignored).lexically_normal();
  for (auto root = path.parent_path(); root.has_relative_path(); root = root.parent_path()) {
    if (exists(root / ".git", ignored)) return path.lexically_relative(root);
  }
  return path.parent_path().filename() / path.filename();
}

// Shards can have their working directories in different places.
void add_input_file(const std::filesystem::path& path, InputDigests& to) {
  std::error_code ignored;
  const std::filesystem::path normal = path.lexically_normal();
  const std::filesystem::path inside =
      normal.lexically_relative(std::filesystem::current_path(ignored));
  const std::string name = inside.empty() || *inside.begin() == ".." ? normal : inside;
  const os::BaseTree& tree = *os::current_tree();
  const std::optional<std::string> resolved = tree.resolve(path);
  if (auto digest = resolved ? file_digest(tree.content(*resolved).file) : std::nullopt)
    to["file " + name] = std::move(*digest);
}

// Those of images have the names that repro files give them, which are relative to the project.
void add_program_files(const ChosenWorld& chosen, const CampaignResult& result, InputDigests& to) {
  os::TreeIndex of_images;
  for (const std::string& path : result.program_files) {
    if (const std::optional<std::string> image = os::image_of_path(path)) {
      of_images.contents.try_emplace(path);
      of_images.contents.try_emplace(os::image_config(*image));
    } else {
      add_input_file(path, to);
    }
  }
  const Project project = extension_of(*chosen.world).project_of(chosen.scenario);
  for (const auto& [name, digest] : digests_of(of_images, project)) to["file " + name] = digest;
}

}  // namespace

std::string subject_of(const ChosenWorld& chosen) {
  if (chosen.file) return path_in_repository(*chosen.file);
  std::string subject = chosen.scenario.name;
  for (const ProgramSection& node : chosen.scenario.programs.nodes)
    subject.append(subject.empty() ? "" : " ").append(node.name);
  return subject;
}

InputDigests declared_inputs(const ChosenWorld& chosen) {
  InputDigests inputs;
  if (auto digest = file_digest("/proc/self/exe")) inputs["build"] = std::move(*digest);
  Scenario scenario = chosen.scenario;
  // The paths of images and mounts become relative.
  if (!extension_of(*chosen.world).prepare_repro(scenario, std::nullopt))
    scenario = chosen.scenario;
  for (ProgramSection* const program : scenario.programs.sections()) program->directory.clear();
  const std::string text = to_toml(scenario, chosen.world->name);
  inputs["scenario"] = fmt::format("xxh3:{:016x}", checksum(std::as_bytes(std::span(text)), 0));
  for (const std::string& path : extension_of(*chosen.world).input_files(chosen.scenario))
    add_input_file(path, inputs);
  return inputs;
}

InputDigests observed_inputs(const ChosenWorld& chosen, const CampaignOptions& options,
                             const CampaignResult& result) {
  InputDigests inputs;
  add_program_files(chosen, result, inputs);
  // A failure counts in any case, and its cause may be that runs are not deterministic.
  if (result.failed > 0 || result.totals.runs == 0 || result.end == CampaignEnd::interrupted)
    return inputs;
  CampaignOptions first;
  first.seeds = {options.seeds.first, options.seeds.first};
  first.fork = options.fork;
  first.seed_patience = options.seed_patience;
  first.interrupted = options.interrupted;
  const RunTotals totals = run_seeds(*chosen.world, chosen.scenario, first).totals;
  if (totals.runs == 1)
    inputs["trace of the first seed"] = fmt::format("{:016x}", totals.fingerprint);
  return inputs;
}

}  // namespace piccolo::sim
