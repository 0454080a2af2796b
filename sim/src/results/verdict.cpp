#include "results/verdict.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "faults/kind_labels.hpp"
#include "faults/rules.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/sweep_summary.hpp"
#include "run/client_connections.hpp"
#include "run/failure.hpp"
#include "run/known_failures.hpp"

namespace piccolo::sim {
namespace {

std::string time_and_rate(const CampaignResult& result) {
  const auto milliseconds = static_cast<std::uint64_t>(result.wall_time.count() / 1'000'000) + 1;
  const std::uint64_t hundredths = result.totals.runs * 100'000 / milliseconds;
  return fmt::format(
      "{}.{} s, {} seeds/s", milliseconds / 1000, milliseconds % 1000 / 100,
      hundredths < 100 ? fmt::format("0.{:02}", hundredths) : grouped(hundredths / 100));
}

std::string why_not_all(const CampaignResult& result) {
  const std::string of =
      fmt::format("after {} of {} seeds", grouped(result.totals.runs + result.unfinished.seeds),
                  grouped(result.planned));
  switch (result.end) {
    case CampaignEnd::all_seeds:
      return {};
    case CampaignEnd::failures_max:
      if (result.failed == 0) return fmt::format("stopped {} (--keep-going runs all seeds)\n", of);
      return fmt::format("stopped {}, with {} failing seed{} (--keep-going runs all seeds)\n", of,
                         grouped(result.failed), result.failed == 1 ? "" : "s");
    case CampaignEnd::time_budget:
      return fmt::format("time budget exhausted {}\n", of);
    case CampaignEnd::interrupted:
      return fmt::format("interrupted {}\n", of);
    case CampaignEnd::wrong_setup:
      return fmt::format("stopped {}: a program fails even without faults, or misuses a check\n",
                         of);
    default:  // `hang`, from a log of format 1
      return fmt::format("stopped {}: a run hung\n", of);
  }
}

bool is_of_determinism(const FailureGroup& group) {
  return is_from(*group.quickest.violation, Failure::Origin::determinism_check);
}

bool is_of_liveness(const FailureGroup& group) { return group.quickest.violation->liveness; }

std::string tell_seeds(const CampaignResult& result) {
  const std::uint64_t unfinished = result.unfinished.seeds;
  const std::string all = grouped(result.totals.runs + unfinished);
  if (result.failed > 0) return fmt::format("{} of {} seeds FAILED", grouped(result.failed), all);
  if (unfinished > 0) return fmt::format("{} of {} seeds did not finish", grouped(unfinished), all);
  if (result.totals.runs == 0)
    return fmt::format("no seed was run, of {} planned", grouped(result.planned));
  if (result.totals.runs_with_known > 0) {
    return fmt::format("only known failures, in {} of {} seeds",
                       grouped(result.totals.runs_with_known), all);
  }
  return result.totals.runs == 1 ? "1 seed passed" : fmt::format("all {} seeds passed", all);
}

std::string qualified(const Report& report, const std::string& outcome) {
  if (exit_code_of(report) != exit_not_tested) return outcome;
  const bool has_finished = report.result.unfinished.seeds == 0 && report.result.totals.runs > 0;
  return "NOT TESTED: " + outcome + (has_finished ? ", but that proves too little; see above" : "");
}

}  // namespace

std::string verdict(const Report& report) {
  std::string text = why_not_all(report.result);
  if (report.head.shard.count > 1) {
    text += fmt::format("shard {} of {}: ", report.head.shard.index + 1, report.head.shard.count);
  }
  return text + fmt::format("{} ({})\n", qualified(report, tell_seeds(report.result)),
                            time_and_rate(report.result));
}

std::string verdict_of_run(const Report& report, std::uint64_t seed) {
  const CampaignResult& result = report.result;
  std::string_view outcome =
      result.totals.runs_with_known > 0 ? "had only known failures" : "passed";
  if (result.unfinished.seeds > 0) outcome = "did not finish";
  if (result.failed > 0) outcome = "FAILED";
  return qualified(report, fmt::format("seed {} {}", seed, outcome)) + "\n";
}

std::vector<FaultKind> without_effect(const CampaignHead& head, const RunTotals& totals) {
  std::vector<FaultKind> kinds;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (head.faults.has(kind) && totals.faults[kind].observed == 0) kinds.push_back(kind);
  }
  return kinds;
}

std::vector<std::string> never_seen(const RunTotals& totals) {
  std::vector<std::string> names;
  for (const NamedCount& each : totals.sometimes) {
    if (each.value == 0) names.push_back(each.name);
  }
  return names;
}

namespace {

// Whether the report covers a campaign that no `merge` follows, and that was not stopped by
// failures or the user.
bool is_whole(const Report& report) {
  const CampaignEnd end = report.result.end;
  return report.result.planned > 0 && (report.head.shard.count == 1 || report.head.stands_alone) &&
         (end == CampaignEnd::all_seeds || end == CampaignEnd::time_budget);
}

Shortfall shortfall_of(FaultKind kind, const Report& report, bool fails) {
  std::string_view needs = rules_of(kind).needs;
  if (report.head.ruled_out.has(kind)) {
    needs = kind == FaultKind::stop ? "a node that is `durable`, or not `trusted`"
                                    : "a node that is not `trusted`, so leave this kind out";
  }
  return {fmt::format("{} takes effect", fault_kind_name(kind)),
          fmt::format("{} had no effect: {} injected; it needs {}", fault_kind_label(kind),
                      grouped(report.result.totals.faults[kind].injected), needs),
          fails};
}

// For faults without an effect, if more seeds would not help some of them.
constexpr std::string_view all_are_trusted = "; all nodes are `trusted`, which rules some out";

// A program that allocates its descriptors and its disk space at the start cannot run out of them.
bool has_passed_limit(FaultKind kind, const RunTotals& totals) {
  return (kind == FaultKind::no_descriptors || kind == FaultKind::full_disk) &&
         totals.faults[kind].injected > 0;
}

void add_faults_without_effect(const Report& report, std::vector<Shortfall>& to) {
  const CampaignHead& head = report.head;
  const RunTotals& totals = report.result.totals;
  const bool has_quiet_periods =
      std::ranges::count(totals.counters, quiet_periods_counter, &NamedCount::name) > 0;
  std::vector<FaultKind> ineffective;
  for (const FaultKind kind : without_effect(head, totals)) {
    const bool demanded = head.demanded.has(kind);
    // Nobody has asked for it, and it may not apply, as with disk faults and a stateless service.
    if (head.has_optional_faults && !demanded && !head.faults.by_name() &&
        FaultSet::all().has(kind))
      continue;
    // A program that never reads the wall clock has passed that test.
    if (kind == FaultKind::clock_step && !demanded) continue;
    const bool is_chosen = demanded || !head.has_default_faults;
    if (demanded && has_quiet_periods) {
      to.push_back(shortfall_of(kind, report, head.strict));
      to.back().text += "; the tests have stopped the faults, so let them do that less often";
    } else if ((head.strict && is_chosen) || (demanded && is_whole(report))) {
      to.push_back(shortfall_of(kind, report, true));
    } else if (!is_chosen && has_passed_limit(kind, totals) && report.result.planned > 0) {
      to.push_back(shortfall_of(kind, report, false));
      to.back().is_minor = true;
    } else if (demanded || report.result.planned > 0) {
      // A single run rarely uses all random kinds, so there is no warning about them.
      ineffective.push_back(kind);
    }
  }
  if (ineffective.size() == 1) to.push_back(shortfall_of(ineffective.front(), report, false));
  if (ineffective.size() < 2) return;
  std::vector<std::string_view> names;
  names.reserve(ineffective.size());
  for (const FaultKind kind : ineffective) names.push_back(fault_kind_label(kind));
  to.push_back({"all faults take effect",
                fmt::format("these faults had no effect: {}; run more seeds, or leave them out",
                            fmt::join(names, ", ")),
                false});
  if (std::ranges::any_of(ineffective, [&](FaultKind each) { return head.ruled_out.has(each); }))
    to.back().text += all_are_trusted;
}

// Not each family applies to each system, but one of a list must.
void add_families_without_effect(const Report& report, std::vector<Shortfall>& to) {
  const FaultSet& faults = report.head.faults;
  if (!faults.is_list_of_families() || !is_whole(report)) return;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    const FaultCount& count = report.result.totals.faults[kind];
    const bool kills = (families_of(kind) & with_effect_of(FaultFamily::kills)) != 0;
    if (kind != FaultKind::preempt && (kills ? count.injected : count.observed) > 0) return;
  }
  to.push_back({"the families take effect",
                "no fault of the chosen families had an effect; run more seeds, or choose others",
                true});
  if (!report.head.ruled_out.empty()) to.back().text += all_are_trusted;
}

// A run that fails ends early, so then it means nothing that a check did not run.
void add_unmet_requirements(const Report& report, std::vector<Shortfall>& to) {
  if (report.result.failed > 0) return;
  const RunTotals& totals = report.result.totals;
  for (const Requirement& each : totals.requirements) {
    if (each.met > 0) continue;
    std::string text = each.complaint;
    if (each.runs < totals.runs && !each.is_advisory) {
      text += fmt::format(" (in {} of {} seeds, first in seed {})", grouped(each.runs),
                          grouped(totals.runs), each.seed);
    }
    to.push_back({each.complaint, std::move(text),
                  report.head.strict || (is_whole(report) && !each.is_advisory)});
  }
  if (totals.runs_without_connection > 0 && totals.runs_with_connection == 0)
    to.push_back({"a client connects", std::string(no_connection_complaint)});
}

void add_wrong_answers(const Report& report, std::vector<Shortfall>& to) {
  std::map<std::string, const RunTotals::Attempts*> by_command;
  for (const RunTotals::Attempts& each : report.result.totals.attempts) {
    if (each.wrong_answers > 0) by_command[each.command] = &each;
  }
  for (const auto& [command, each] : by_command) {
    to.push_back(
        {fmt::format("{} gets right answers", command),
         fmt::format("{} failed {} time{} although each of its requests got a reply, first "
                     "in seed {}: {}; if that is a bug, set `wrong_answer = \"fail\"` to shrink "
                     "it, and otherwise `\"allow\"`",
                     command, grouped(each->wrong_answers), each->wrong_answers == 1 ? "" : "s",
                     each->wrong_answer.seed, each->wrong_answer.text),
         report.head.strict});
  }
}

// By the warning of run/needed_faults.hpp.
bool was_refuted(std::string_view pattern, const RunTotals& totals) {
  return std::ranges::any_of(totals.warnings, [pattern](const RunWarning& each) {
    return each.kind == RunWarning::Kind::refuted_known && each.pattern == pattern;
  });
}

void add_known_shortfalls(const Report& report, std::vector<Shortfall>& to) {
  const RunTotals& totals = report.result.totals;
  if (report.result.planned == 0) return;  // a single run
  for (const KnownCount& each : totals.known) {
    if (each.runs > 0 || was_refuted(each.pattern, totals)) continue;
    const bool is_misspelt = each.pattern.starts_with("needs ") && each.pattern.contains(": ") &&
                             split_known(each.pattern).needs.empty();
    // The seeds that were not run might have had it.
    if (!is_misspelt && report.result.end != CampaignEnd::all_seeds &&
        report.result.end != CampaignEnd::time_budget)
      continue;
    to.push_back(
        {fmt::format("known {} occurs", each.pattern),
         fmt::format("the pattern `{}` of `known` matched no failure; {}", each.pattern,
                     is_misspelt
                         ? "`needs` takes kinds or families of faults, with commas between them"
                         : "if its bug is fixed, remove it")});
  }
  const std::uint64_t ended = totals.runs_ended_by_known;
  if (ended == 0) return;
  const bool are_all = ended == totals.runs;
  to.push_back(
      {"runs reach their end",
       are_all
           ? "every seed ended at a known failure, so the campaign has checked little; fix it, or "
             "leave out the faults that cause it"
           : fmt::format("{} of {} seeds ended at a known failure, and were not checked further; "
                         "to check them, fix it, or leave out the faults that cause it",
                         grouped(ended), grouped(totals.runs)),
       are_all && report.head.strict});
}

// " 13 times in 9 of 20 seeds; last line in seed 2: `…`; in seed 5: `…`"
std::string tell_exits(const RunWarning& warning, std::uint64_t runs) {
  std::string text =
      warning.exits == 1 ? ", once" : fmt::format(", {} times", grouped(warning.exits));
  if (runs > 1) text += fmt::format(" in {} of {} seeds", grouped(warning.runs), grouped(runs));
  if (warning.last_lines.empty()) return text + "; it printed nothing";
  for (const LastLine& line : warning.last_lines) {
    text += &line == &warning.last_lines.front() ? "; last line" : "; or";
    if (runs > 1) text += fmt::format(" in seed {}", line.seed);
    text += fmt::format(": `{}`", line.text);
  }
  return text;
}

// Those that name a seed come last, in the order of their seeds.
void add_warnings(const Report& report, std::vector<Shortfall>& to) {
  constexpr std::size_t seeded_shown = 8;
  const RunTotals& totals = report.result.totals;
  std::multimap<std::optional<std::uint64_t>, RunWarning> by_seed;
  for (const RunWarning& each : totals.relevant_warnings()) by_seed.emplace(each.seed, each);
  std::size_t seeded = 0;
  for (const auto& [seed, each] : by_seed) {
    if (each.is_remark) continue;
    if (each.kind == RunWarning::Kind::control) {
      to.push_back({each.text, control_text(report.head, each)});
      continue;
    }
    const bool limits_strict = report.head.strict && each.kind == RunWarning::Kind::guard_off;
    if (each.is_expected && !limits_strict) continue;
    const bool fails = each.is_refusal && report.head.strict;
    if (seed && !each.is_refusal && !report.head.verbose && ++seeded > seeded_shown) continue;
    to.push_back({each.text, warning_text(each, totals.runs), fails});
  }
  if (seeded <= seeded_shown) return;
  to.push_back(
      {"more warnings", fmt::format("and {} more; --verbose lists them", seeded - seeded_shown)});
}

}  // namespace

std::string warning_text(const RunWarning& warning, std::uint64_t runs) {
  if (warning.exits > 0) return warning.text + tell_exits(warning, runs);
  if (warning.seed) {
    const std::string seeds =
        runs == 1 ? fmt::format(" (in seed {})", *warning.seed)
                  : fmt::format(" (in {} of {} seeds, first in seed {})", grouped(warning.runs),
                                grouped(runs), *warning.seed);
    std::string text = warning.text;
    return text.insert(std::min(text.find('\n'), text.size()), seeds);
  }
  if (warning.runs == runs) return warning.text;
  return fmt::format("{} (in {} runs)", warning.text, grouped(warning.runs));
}

std::vector<Shortfall> shortfalls(const Report& report) {
  const RunTotals& totals = report.result.totals;
  std::vector<Shortfall> found;
  if (const CampaignResult::Unfinished& unfinished = report.result.unfinished;
      unfinished.seeds > 0) {
    const std::string others =
        unfinished.seeds == 1 ? "" : fmt::format(" and {} more", grouped(unfinished.seeds - 1));
    found.push_back(
        {"all seeds finish",
         fmt::format("seed {}{} did not finish: {}{}{}", unfinished.first_seed, others,
                     unfinished.reason, unfinished.stack.empty() ? "" : "\n", unfinished.stack),
         true, true});
  }
  if (totals.runs == 0) {
    const bool late = report.result.end == CampaignEnd::time_budget;
    if (late) found.push_back({"a seed finishes", "no seed finished within the time budget", true});
    return found;
  }
  add_known_shortfalls(report, found);
  add_faults_without_effect(report, found);
  add_families_without_effect(report, found);
  add_unmet_requirements(report, found);
  add_wrong_answers(report, found);
  add_sweep_shortfalls(report, found);
  for (const std::string& name : never_seen(totals)) {
    if (report.result.planned == 0 && !report.head.strict) continue;
    found.push_back(
        {fmt::format("sometimes {}", name),
         fmt::format("`{}` was never seen in any run; run more seeds, or change the workload",
                     name),
         report.head.strict});
  }
  add_warnings(report, found);
  return found;
}

int exit_code_of(const Report& report) {
  const CampaignResult& result = report.result;
  if (result.end == CampaignEnd::wrong_setup) return exit_usage;
  if (result.failed > 0) {
    // Safety violations take precedence.
    if (std::ranges::all_of(result.groups, is_of_liveness)) return exit_liveness;
    const bool only_soft = std::ranges::all_of(result.groups, [](const FailureGroup& group) {
      return is_of_liveness(group) || is_of_determinism(group);
    });
    return only_soft ? exit_not_deterministic : exit_failed;
  }
  if (result.end == CampaignEnd::interrupted) return exit_interrupted;
  return std::ranges::any_of(shortfalls(report), &Shortfall::fails) ? exit_not_tested : exit_passed;
}

Report report_of(const CampaignHead& head, const RunResult& run) {
  Report report;
  report.head = head;
  report.result.add(run);
  if (run.is_wrong_setup) report.result.end = CampaignEnd::wrong_setup;
  return report;
}

int exit_code_of_run(const CampaignHead& head, const RunResult& run) {
  return exit_code_of(report_of(head, run));
}

}  // namespace piccolo::sim
