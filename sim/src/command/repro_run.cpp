#include "command/repro_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "command/seed_flags.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/shell_word.hpp"
#include "run/input_digests.hpp"
#include "search/shrink/nearby.hpp"

namespace piccolo::sim {
namespace {

bool names_file(std::string_view word) {
  return word.ends_with(".toml") || word.ends_with(".zst") || word.ends_with(".tar") ||
         word.contains('/');
}

std::uint64_t nearby_number(const std::string& text) {
  if (const auto number = number_in(text, 10); number && *number > 0) return *number;
  throw UsageError(fmt::format("--nearby: `{}` is not valid; use a number from 1", one_line(text)));
}

}  // namespace

void add_seed_or_repro(args::Command& command, std::string& word, WorldFlags& flags) {
  command
      .add_option("SEED", word, "Seed, with the options of its campaign; or a repro file or bundle")
      ->type_name("")
      ->required();
  if (command.get_option_no_throw("--nearby") != nullptr) return;  // a parameter of the world
  command
      .add_option("--nearby", flags.nearby,
                  "Use the nearby run with this number instead of the repro file's own run")
      ->type_name("N")
      ->default_str("none");
}

std::string file_word(const std::string& file) {
  return shell_word(names_file(file) && !file.starts_with('-') ? file : "./" + file);
}

std::uint64_t seed_or_repro(const std::string& word, WorldFlags& flags,
                            std::span<const WorldDescription> worlds) {
  if (!names_file(word)) return parse_seed("SEED", word);
  if (flags.scenario) {
    throw UsageError("--scenario: the repro file is a scenario itself; omit one of the two");
  }
  flags.scenario = word;
  if (const std::optional<Repro> repro = load_chosen(flags, worlds, "").scenario.repro)
    return flags.nearby ? nearby_seed(repro->seed, nearby_number(*flags.nearby)) : repro->seed;
  throw UsageError(one_line(fmt::format(
      "{}: no section `[repro]`; use a seed, and pass this file with --scenario", word)));
}

void choose_nearby_run(const std::string& number, ChosenWorld& chosen) {
  if (!chosen.scenario.repro)
    throw UsageError("--nearby: it needs a repro file; omit it, or name one");
  chosen.scenario = NearbyRuns(*chosen.world, chosen.scenario).run(nearby_number(number));
  chosen.flags += " --nearby " + number;
}

std::vector<std::string> complete_repro(const ChosenWorld& chosen, ShrinkResult& shrunk, bool fork,
                                        const std::optional<EvidencePlace>& place) {
  const WorldExtension& extension = extension_of(*chosen.world);
  const Project project = extension.project_of(shrunk.scenario);
  LastRun last = record_last_run(*chosen.world, shrunk, fork, place);
  shrunk.scenario.repro.value().digests =
      digests_of(last.read, project, extension.withheld_files(chosen, project, last.read),
                 chosen.scenario.repro.value_or(Repro()));
  return std::move(last.remarks);
}

std::string warnings_about_inputs(const ChosenWorld& chosen) {
  constexpr std::size_t shown = 8;
  const std::optional<Repro>& repro = chosen.scenario.repro;
  if (!repro || repro->digests.empty()) return {};
  // Without a trace hash, nothing else can tell whether a change matters.
  const std::vector<InputChange> changes =
      changed_inputs(*repro, extension_of(*chosen.world).project_of(chosen.scenario),
                     repro->trace_hash ? Compared::project_files : Compared::everything);
  std::string text;
  for (std::size_t at = 0; at < std::min(changes.size(), shown); ++at)
    text +=
        fmt::format("warning: {} since the repro file was written\n", one_line(changes[at].text()));
  if (changes.size() > shown)
    text += fmt::format("warning: so have {} more files\n", changes.size() - shown);
  return text;
}

}  // namespace piccolo::sim
