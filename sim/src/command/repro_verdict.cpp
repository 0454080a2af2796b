#include "command/repro_verdict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "command/repro_run.hpp"
#include "command/single_run.hpp"
#include "faults/kind_labels.hpp"
#include "faults/rules.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/os/frozen_tree.hpp"
#include "piccolo/sim/repro_test.hpp"
#include "piccolo/sim/run_world.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/simulator_limits.hpp"
#include "run/input_digests.hpp"
#include "secrets/masking.hpp"
#include "workers/perform.hpp"

namespace piccolo::sim {
namespace {

std::string result_of(const Repro& repro, const RunResult& run) {
  if (!repro.trace_hash) return {};
  if (run.trace_hash == *repro.trace_hash) return "same run";
  if (!run.violation) return "different run that passes";
  return run.violation->invariant == repro.invariant ? "different run that fails"
                                                     : "different run that fails in another way";
}

std::vector<std::string> changes_since(const Repro& repro, const ChosenWorld& chosen) {
  std::vector<std::string> lines;
  if (repro.version != PICCOLO_VERSION) {
    lines.push_back(
        fmt::format("Piccolo has changed from {} to {}", one_line(repro.version), PICCOLO_VERSION));
  }
  const Project project = extension_of(*chosen.world).project_of(chosen.scenario);
  std::vector<InputChange> inputs = changed_inputs(repro, project, Compared::everything);
  if (const os::FrozenTree* const tree = os::current_frozen_tree()) {
    os::TreeIndex read = tree->index();
    if (const auto file = chosen.file ? tree->resolve(*chosen.file) : std::nullopt) {
      read.contents.erase(*file);
      read.entries.erase(*file);
    }
    for (InputChange& each : new_inputs(repro, project, read)) inputs.push_back(std::move(each));
  }
  for (const InputChange& each : project_first(std::move(inputs)))
    lines.push_back(one_line(each.text()));
  return lines;
}

std::string tell_result(const ReproVerdict& verdict, const CampaignHead& head, bool has_programs) {
  constexpr std::size_t changes_shown = 12;
  if (verdict.result.empty()) return {};
  if (verdict.result == "same run") return "same run: its trace hash is that of the repro file\n";
  if (verdict.changes.empty()) {
    return verdict.result +
           (has_programs
                ? "; its files are the same, so its commands, options or directory differ, or "
                  "Piccolo's build\n"
                : "; the code of the world, the options or Piccolo's build have changed\n");
  }
  std::string text = verdict.result + "; since the repro file was written:\n";
  const std::size_t shown = head.verbose ? SIZE_MAX : changes_shown;
  for (std::size_t at = 0; at < std::min(verdict.changes.size(), shown); ++at)
    text += "  " + verdict.changes[at] + "\n";
  if (verdict.changes.size() > shown)
    text += fmt::format("  and {} more; --verbose lists them\n", verdict.changes.size() - shown);
  return text;
}

std::string tell_own_failure(const Repro& repro, const Violation& violation) {
  const std::string at = format_duration(violation.at);
  if (violation.invariant != repro.invariant) {
    return fmt::format("no longer fails `{}`, but fails `{}` at {}\n", repro.invariant,
                       violation.invariant, at);
  }
  if (repro.cause.empty() || violation.cause == repro.cause)
    return fmt::format("still fails `{}` at {}\n", repro.invariant, at);
  return fmt::format("still fails `{}` at {}, but differently; the file has: {}\n", repro.invariant,
                     at, repro.cause);
}

std::string first_line_of(const Violation& violation) {
  const std::string line = violation.headline();
  return line.empty() ? line : ": " + cut_line(line, 300);
}

// Empty if no command has loaded the scenario.
std::string commands_for(const CampaignHead& head, const ChosenWorld& chosen,
                         const NearbyResult::Failure& failure) {
  if (head.program.empty()) return {};
  const std::string words =
      fmt::format("{} {} --nearby {}", failure.run.seed, chosen.flags, failure.number);
  return fmt::format("  replay: {0} replay {1}\n  shrink: {0} shrink {1} -o new.toml\n",
                     head.program, words);
}

// A correct program can be out of the reach of the first three, and an outage needs no witness.
bool had_effect(FaultKind kind, const FaultCounts& counts) {
  using enum FaultKind;
  if (kind == preempt || kind == torn_write || kind == clock_step) return true;
  const bool stops_process = kind == crash || kind == power_loss || kind == upgrade || kind == stop;
  return counts[kind].observed > 0 || (stops_process && counts[kind].injected > 0);
}

// Why the runs that have passed say nothing about the bug.
std::vector<std::string> reasons_for_doubt(const Repro& repro, CampaignHead head,
                                           const NearbyResult& nearby) {
  const RunTotals& totals = nearby.passed.totals;
  std::vector<std::string> reasons;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (!head.demanded.has(kind) || had_effect(kind, totals.faults)) continue;
    reasons.push_back(fmt::format("{} had no effect in any run; it needs {}",
                                  fault_kind_label(kind), rules_of(kind).needs));
  }
  for (const std::string& probe : nearby.required_probes) {
    if (std::ranges::count(totals.depth.probes, probe, &ProbeDepth::name) == 0)
      reasons.push_back(
          fmt::format("no run reached the probe \"{}\", which a fault waits for", probe));
  }
  const auto check = std::ranges::find(totals.checks, repro.check, &RunTotals::Check::name);
  if (!repro.check.empty() && (check == totals.checks.end() || check->evaluations == 0))
    reasons.push_back(fmt::format("no run evaluated the check `{}`", repro.check));
  head.demanded = FaultSet::none();
  for (const Shortfall& each : shortfalls({std::move(head), nearby.passed})) {
    if (each.fails) reasons.push_back(each.text);
  }
  if (nearby.runs > 0 && totals.runs == 1 && !nearby.other)
    reasons.emplace_back("no nearby run could be started and finished");
  return reasons;
}

// Returns whether the bug is still there.
bool search_for_bug(const CampaignHead& head, const ChosenWorld& chosen, const RunResult& run,
                    const NearbyOptions& options, ReproVerdict& verdict) {
  const Repro repro = chosen.scenario.repro.value_or(Repro());
  const NearbyResult nearby = search_nearby(*chosen.world, chosen.scenario, run, options);
  verdict.nearby_runs = nearby.runs;
  if (const auto& same = nearby.same; same && same->run.violation) {
    verdict.failing_nearby = same->number;
    verdict.exit_code = exit_code_of_run(head, same->run);
    verdict.text += fmt::format(
        "the file's own run passes, but nearby run {} still fails `{}`{}\n{}", same->number,
        repro.invariant, first_line_of(*same->run.violation), commands_for(head, chosen, *same));
    return true;
  }
  if (const auto& other = nearby.other; other && other->run.violation) {
    verdict.text +=
        fmt::format("warning: nearby run {} has another failure, `{}`{}\n{}", other->number,
                    one_line(other->run.violation->invariant), first_line_of(*other->run.violation),
                    commands_for(head, chosen, *other));
  }
  const std::vector<std::string> doubts = reasons_for_doubt(repro, head, nearby);
  for (const std::string& each : doubts)
    verdict.text +=
        fmt::format("{}: {}\n", options.is_brief ? "warning" : "not tested", one_line(each));
  if (!doubts.empty() && !options.is_brief) verdict.exit_code = exit_not_tested;
  return false;
}

std::string tell_pass(const Repro& repro, const RunResult& run, const ReproVerdict& verdict,
                      bool as_test) {
  if (verdict.exit_code == exit_not_tested) {
    return fmt::format("NOT TESTED: no run fails `{}`, but that proves too little; see above\n",
                       repro.invariant);
  }
  std::string text;
  if (verdict.nearby_runs > 0) {
    text = fmt::format("tried {} nearby runs{}\n", verdict.nearby_runs,
                       as_test ? "" : "; --as-test tries more");
  }
  if (run.totals.runs_with_known > 0)
    return text + fmt::format("has only known failures; the file is for `{}`\n", repro.invariant);
  return text + fmt::format("no longer fails `{}`\n", repro.invariant);
}

}  // namespace

ReproVerdict judge_repro(const CampaignHead& head, const ChosenWorld& chosen, const RunResult& run,
                         const std::optional<NearbyOptions>& search, bool as_test) {
  const Repro repro = chosen.scenario.repro.value_or(Repro());
  const WorldExtension& extension = extension_of(*chosen.world);
  ReproVerdict verdict;
  verdict.exit_code = exit_code_of_run(head, run);
  verdict.result = result_of(repro, run);
  if (repro.trace_hash && repro.trace_hash != run.trace_hash)
    verdict.changes = changes_since(repro, chosen);
  verdict.text = tell_result(verdict, head, !chosen.scenario.programs.nodes.empty());
  if (chosen.scenario.saved_starts.value_or(false)) {
    verdict.text +=
        "note: the file's run used saved starts, which no longer exist; it now starts cold\n";
  }
  bool breaks = run.violation && run.violation->invariant == repro.invariant;
  if (!run.violation && search) breaks = search_for_bug(head, chosen, run, *search, verdict);
  if (verdict.result != "same run") {
    const MissingInputs missing = extension.missing_inputs();
    verdict.text += missing.warnings;
    if (missing.lacks_files && !breaks) verdict.exit_code = exit_not_tested;
  }
  if (run.violation && verdict.exit_code != exit_not_tested) {
    verdict.text += tell_own_failure(repro, *run.violation);
  } else if (!breaks) {
    verdict.text += tell_pass(repro, run, verdict, as_test);
  }
  if (!as_test || !repro.breaks || verdict.exit_code == exit_usage) return verdict;
  verdict.exit_code = breaks ? exit_passed : exit_failed;
  if (!breaks)
    verdict.text += "the file has `expect = \"breaks\"`; if the bug is fixed, remove that line\n";
  return verdict;
}

std::string test_repro(const WorldDescription& world, const Scenario& scenario) {
  if (!scenario.repro) return "the scenario has no section `[repro]`";
  const std::uint64_t seed = scenario.repro->seed;
  const ChosenWorld chosen{&world, scenario, {}};
  const RunResult run = perform_run({world, scenario}, seed);
  if (is_unfinished(run) && run.violation) return run.violation->full_text();
  const ReproVerdict verdict = judge_repro(head_of("", chosen, {seed, seed}, false), chosen, run,
                                           NearbyOptions{.fork = false}, true);
  if (verdict.exit_code == exit_passed) return {};
  if (!run.violation) return verdict.text;
  return fmt::format("{}: {}\n{}", run.violation->invariant, run.violation->full_text(),
                     verdict.text);
}

}  // namespace piccolo::sim
