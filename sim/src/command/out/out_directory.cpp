#include "command/out/out_directory.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <iterator>
#include <utility>

#include "command/command_line.hpp"
#include "command/out/other_causes.hpp"
#include "command/repro_run.hpp"
#include "command/shrink_progress.hpp"
#include "command/single_run.hpp"
#include "command/unusual_faults.hpp"
#include "faults/kind_labels.hpp"
#include "faults/readable_faults.hpp"
#include "piccolo/config/printable.hpp"
#include "results/failure_text.hpp"
#include "results/lost_output.hpp"
#include "results/out/new_directory.hpp"
#include "results/whole_file.hpp"
#include "run/world_extension.hpp"
#include "search/shrink/last_run.hpp"
#include "secrets/references.hpp"

namespace piccolo::sim {
namespace {

std::string failure_text(std::uint64_t seed, const Violation& violation) {
  return printable_lines(fmt::format(
      "seed {} failed `{}` at {} s{}{}\n", seed, violation.invariant, format_seconds(violation.at),
      violation.full_text().empty() ? "" : ": ", readable_report(violation.full_text())));
}

std::string fault_list(const Scenario& scenario) {
  std::string text;
  for (const ListedFault& fault : *scenario.listed) text += "  " + one_line(fault.line) + "\n";
  return text;
}

// What was written of it: "  report: out/seed-5-crash/report.html".
std::string place_line(std::string_view what, const std::filesystem::path& path) {
  std::error_code ignored;
  if (!std::filesystem::exists(path, ignored)) return {};
  return fmt::format("  {:<9} {}\n", fmt::format("{}:", what), one_line(path.string()));
}

}  // namespace

OutDirectory::OutDirectory(std::filesystem::path path, std::string called,
                           const ChosenWorld& chosen, Printer printer)
    : path_(std::move(path)), called_(std::move(called)), chosen_(chosen), printer_(printer) {
  std::error_code error;
  std::filesystem::create_directories(path_, error);
  if (!error && access(path_.c_str(), W_OK | X_OK) != 0) error = {errno, std::generic_category()};
  if (error && !is_disk_failure(error)) refuse_directory(path_, error);  // the result comes first
}

std::filesystem::path OutDirectory::new_directory(std::uint64_t seed,
                                                  std::string_view invariant) const {
  return create_new_directory(path_, fmt::format("seed-{}-{}", seed, invariant));
}

std::string OutDirectory::shrink_and_save(const FailureGroup& group,
                                          std::span<const FailureGroup> groups,
                                          const ShrinkOptions& options) const {
  const RunResult& run = group.quickest;
  const Violation& violation = *run.violation;
  if (is_from(violation, Failure::Origin::determinism_check))
    return save_unshrunk(run, "its runs differ");
  if (is_from(violation, Failure::Origin::worker_hang))
    return save_unshrunk(run, "each attempt would wait for the timeout");
  Scenario scenario = chosen_.scenario;
  scenario.repro.reset();  // it is about another seed
  const bool separates_causes = policy_of(*chosen_.world).runs_programs();
  if (separates_causes)
    std::ranges::move(patterns_of_rivals(group, groups), std::back_inserter(scenario.known));
  auto shrunk = shrink_with_progress(*chosen_.world, scenario, run.seed, options, false);
  if (!shrunk) return save_unshrunk(run, "it does not fail again: " + one_line(shrunk.error()));
  shrunk->scenario.known = chosen_.scenario.known;
  std::string replay = save(*shrunk, options);
  if (separates_causes && shrunk->end == ShrinkEnd::smallest)
    save_other_causes(group, std::move(scenario), shrunk->scenario, options);
  return replay;
}

// Each round removes the kinds of faults that the previous cause needs.
void OutDirectory::save_other_causes(const FailureGroup& group, Scenario scenario, Scenario found,
                                     const ShrinkOptions& options) const {
  constexpr int causes_max = 3;
  const WorldDescription& world = *chosen_.world;
  for (int causes = 1; causes < causes_max; ++causes) {
    std::optional<Scenario> rest = without_cause(world, scenario, found);
    const auto seed = rest ? seed_of_other_cause(world, *rest, group, options) : std::nullopt;
    if (!seed) return;
    scenario = std::move(*rest);
    printer_(fmt::format(
        "  seed {} also fails without {}, so it may have another cause; use `--faults {}`\n", *seed,
        with_labels(enabled_faults(found).to_string()), with_labels(scenario.faults.to_string())));
    auto shrunk = shrink_with_progress(world, scenario, *seed, options, false);
    if (!shrunk) return;
    shrunk->scenario.known = chosen_.scenario.known;
    save(*shrunk, options);
    if (shrunk->end != ShrinkEnd::smallest) return;
    found = std::move(shrunk->scenario);
  }
}

std::string OutDirectory::save_unshrunk(const RunResult& run, std::string_view why) const {
  const std::filesystem::path file =
      new_directory(run.seed, run.violation->invariant) / "failure.txt";
  std::string replay = replay_command(head_of(called_, chosen_, {}, false), run.seed);
  write_whole_file("--out", file,
                   failure_text(run.seed, *run.violation) + "replay: " + replay + "\n");
  printer_(fmt::format("\n`{}`, seed {}: not shrunk, because {}\n",
                       one_line(run.violation->invariant), run.seed, why) +
           place_line("failure", file));
  return replay;
}

std::string OutDirectory::save(ShrinkResult& shrunk, const ShrinkOptions& options) const {
  const std::uint64_t seed = shrunk.scenario.repro->seed;
  const Violation& violation = shrunk.violation;
  const std::filesystem::path directory = new_directory(seed, violation.invariant);
  const std::string repro = directory / "repro.toml";
  std::string replay = fmt::format("{} replay {}", called_, file_word(repro));
  std::string remarks;
  const WorldExtension& extension = extension_of(*chosen_.world);
  const Scenario& scenario = shrunk.scenario;
  const auto write_repro = [&] {
    ShrinkResult in_file = shrunk;
    if (!extension.prepare_repro(in_file.scenario, canonical(directory)))
      remarks = "  warning: a command is not UTF-8, so the repro needs --node and --client\n";
    const std::string text = repro_toml(in_file, chosen_.world->name, called_, repro);
    write_whole_file("--out", repro,
                     with_references(text, extension.project_of(scenario).directory).text);
  };
  write_repro();  // in case the rest cannot be written
  const std::vector<std::string> lacking =
      complete_repro(chosen_, shrunk, options.fork, EvidencePlace{directory, replay});
  write_repro();
  if (std::error_code ignored; !std::filesystem::exists(repro, ignored))
    replay = replay_command(head_of(called_, chosen_, {}, false), seed);
  const std::string path =
      violation.failure.path ? readable_report(path_text(*violation.failure.path)) + "\n" : "";
  write_whole_file("--out", directory / "failure.txt",
                   failure_text(seed, violation) + path + "faults:\n" + fault_list(scenario));
  for (const std::string& each : lacking) remarks += fmt::format("  warning: {}\n", one_line(each));
  const std::string bundle = extension.save_bundle(chosen_, shrunk, directory, called_);
  for (const std::string& each : unusual_faults(*chosen_.world, chosen_.scenario, scenario))
    remarks += fmt::format("  note: {}\n", each);
  if (shrunk.end != ShrinkEnd::smallest) {
    remarks += fmt::format("  shrinking was cut short; to continue: {} shrink {} --out {}\n",
                           called_, file_word(repro), file_word(path_));
  }
  constexpr std::size_t faults_shown = 10;
  printer_(fmt::format("\n`{}`, seed {}: shrunk to {} of {} faults\n",
                       one_line(violation.invariant), seed, shrunk.after.faults,
                       shrunk.before.faults) +
           (shrunk.after.faults <= faults_shown ? fault_list(scenario) : "") +
           (path.empty() ? "" : "  " + path) + place_line("failure", directory / "failure.txt") +
           place_line("repro", repro) + place_line("report", directory / "report.html") +
           place_line("output", directory / "output") + place_line("files", directory / "files") +
           bundle + fmt::format("  replay:   {}\n", replay) + remarks);
  static_cast<void>(std::fflush(stdout));
  return replay;
}

}  // namespace piccolo::sim
