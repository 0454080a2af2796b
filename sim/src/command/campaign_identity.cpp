#include "command/campaign_identity.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <set>
#include <span>
#include <system_error>
#include <utility>
#include <vector>

#include "command/world_flags.hpp"
#include "piccolo/core/checksum.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/os/image_paths.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "run/file_digest.hpp"
#include "run/world_extension.hpp"
#include "search/run_seeds.hpp"
#include "secrets/masking.hpp"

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
std::string name_in_shard(const std::filesystem::path& path) {
  std::error_code ignored;
  const std::filesystem::path normal = path.lexically_normal();
  const std::filesystem::path inside =
      normal.lexically_relative(std::filesystem::current_path(ignored));
  return inside.empty() || *inside.begin() == ".." ? normal : inside;
}

// A withheld file has only its size, under a name of its own. So two shards still agree if the file
// looks private to only one of them. The files of images have the names that repro files give them,
// which are relative to the project.
InputDigests digests_of_files(const ChosenWorld& chosen, const std::vector<std::string>& paths) {
  const os::BaseTree& tree = *os::current_tree();
  os::TreeIndex of_images;
  os::TreeIndex of_machine;
  std::map<std::string, std::string> real_paths;  // by their names in the log
  for (const std::string& path : paths) {
    if (const std::optional<std::string> image = os::image_of_path(path)) {
      of_images.contents.try_emplace(path);
      of_images.contents.try_emplace(os::image_config(*image));
    } else if (const std::optional<std::string> resolved = tree.resolve(path)) {
      of_machine.contents[*resolved] = tree.content(*resolved);
      real_paths[name_in_shard(path)] = *resolved;
    }
  }
  os::TreeIndex read = of_machine;
  read.contents.insert(of_images.contents.begin(), of_images.contents.end());
  const WorldExtension& extension = extension_of(*chosen.world);
  const Project project = extension.project_of(chosen.scenario);
  const std::set<std::string> withheld = extension.withheld_files(chosen, project, read);
  InputDigests inputs;
  for (const auto& [name, path] : real_paths) {
    const os::TreeContent& content = of_machine.contents.at(path);
    if (content.error != 0) continue;
    if (withheld.contains(path)) {
      inputs["size of the file " + name] = std::to_string(content.size);
    } else if (auto digest = file_digest(content.file)) {
      inputs["file " + name] = std::move(*digest);
    }
  }
  for (const auto& [name, digest] : digests_of(of_images, project, withheld))
    inputs["file " + name] = digest;
  return inputs;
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
  // Reading a file freezes it, so `observed_inputs` sees it as it is now.
  for (const std::string& path : extension_of(*chosen.world).input_files(chosen.scenario))
    static_cast<void>(os::current_tree()->read(path, 1));
  InputDigests inputs;
  if (auto digest = file_digest("/proc/self/exe")) inputs["build"] = std::move(*digest);
  Scenario scenario = chosen.scenario;
  // The paths of images and mounts become relative.
  if (!extension_of(*chosen.world).prepare_repro(scenario, std::nullopt))
    scenario = chosen.scenario;
  for (ProgramSection* const program : scenario.programs.sections()) program->directory.clear();
  // The rest of the text may be public, so its digest would reveal a short secret.
  const std::string text = without_secrets(to_toml(scenario, chosen.world->name));
  inputs["scenario"] = fmt::format("xxh3:{:016x}", checksum(std::as_bytes(std::span(text)), 0));
  return inputs;
}

InputDigests observed_inputs(const ChosenWorld& chosen, const CampaignOptions& options,
                             const CampaignResult& result) {
  // Which files look private depends on what the runs have read, so it is only known now.
  std::vector<std::string> files = extension_of(*chosen.world).input_files(chosen.scenario);
  files.insert(files.end(), result.program_files.begin(), result.program_files.end());
  InputDigests inputs = digests_of_files(chosen, files);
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
