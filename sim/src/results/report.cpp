// Reports as text.

#include "results/report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include "faults/kind_labels.hpp"
#include "faults/readable_faults.hpp"
#include "faults/rules.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/program_summary.hpp"
#include "results/shell_word.hpp"
#include "results/verdict.hpp"
#include "results/wording.hpp"
#include "run/failure.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t groups_shown = 20;
constexpr std::size_t checks_shown = 20;
constexpr std::size_t examples_shown = 3;

std::string indented(std::string_view text, std::string_view with) {
  std::string lines;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    lines += fmt::format("{}{}\n", with, text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

std::string program_words(const CampaignHead& head) {
  // A file of another campaign may contain anything.
  return are_shell_words(head.program) ? head.program : shell_word(head.program);
}

std::string command_with(const CampaignHead& head, std::string_view words) {
  return fmt::format("{} {}{}{}", program_words(head), words, head.flags.empty() ? "" : " ",
                     head.flags);
}

bool can_shrink(const Violation& violation) {
  return !is_from(violation, Failure::Origin::determinism_check) &&
         !is_from(violation, Failure::Origin::worker_hang);
}

std::string shrink_command(const CampaignHead& head, std::uint64_t seed) {
  return command_with(head, fmt::format("shrink {}", seed)) + " --out piccolo-out";
}

// Of the lines that repeat the first one with other values, only the last is kept.
std::string_view without_repetitions(const Violation& violation, std::string_view lines) {
  auto repeats = [first = wording(violation), other = violation](std::string_view text) mutable {
    other.detail = text.substr(0, text.find('\n'));
    return !first.empty() && (other.detail == "…" || wording(other) == first);
  };
  while (lines.contains('\n') && repeats(lines) && repeats(lines.substr(lines.find('\n') + 1)))
    lines.remove_prefix(lines.find('\n') + 1);
  return lines;
}

std::string shown_evidence(const CampaignHead& head, std::string_view lines) {
  return head.verbose ? std::string(lines) : readable_report(lines);
}

std::string tell_violation(const CampaignHead& head, const RunResult& run, bool in_full) {
  const Violation& violation = *run.violation;
  const std::size_t line = violation.full_text().find('\n');
  std::string text = fmt::format("seed {} failed `{}` at {} s{}{}\n", run.seed, violation.invariant,
                                 format_seconds(violation.at),
                                 violation.full_text().empty() || line == 0 ? "" : ": ",
                                 std::string_view(violation.full_text()).substr(0, line));
  if (line != std::string::npos && in_full) {
    const std::string_view rest = std::string_view(violation.full_text()).substr(line + 1);
    text += indented(
        shown_evidence(head, head.verbose ? rest : without_repetitions(violation, rest)), "  | ");
  }
  if (in_full) text += indented(shown_evidence(head, run.value_path), "  | ");
  if (violation.event && head.verbose)
    text += fmt::format("  after event {}; `debug` in place of `replay` stops there\n",
                        *violation.event);
  const std::string choices = head.choices_of ? head.choices_of(run.seed) : "";
  text += choices_text(choices, "  ");
  if (head.verbose && choices.empty() && !run.theme.empty())
    text += fmt::format("  theme: {}\n", run.theme);
  text += fmt::format("  replay: {}\n", replay_command(head, run.seed));
  if (!head.is_in_test || !can_shrink(violation)) return text;
  return text + fmt::format("  shrink: {}\n", shrink_command(head, run.seed));
}

// One entry of the summary: a cause, or a group whose causes are not known.
struct Finding {
  const FailureGroup* group = nullptr;
  const FailureCause* cause = nullptr;

  const RunResult& run() const { return cause != nullptr ? cause->run : group->examples.front(); }
};

std::vector<Finding> findings_of(const Report& report) {
  const std::vector<FailureGroup>& groups = report.result.groups;
  std::vector<Finding> findings;
  std::vector<Finding> further;  // causes of a group that has a finding already
  for (const FailureCause& cause : report.causes) {
    const auto group = std::ranges::find(groups, cause.group, &FailureGroup::signature);
    if (group == groups.end()) continue;
    (std::ranges::count(findings, &*group, &Finding::group) == 0 ? findings : further)
        .push_back({&*group, &cause});
  }
  for (const FailureGroup& group : groups) {
    if (std::ranges::count(findings, &group, &Finding::group) == 0) findings.push_back({&group});
  }
  findings.insert(findings.end(), further.begin(), further.end());
  // The many failures of one check must not push another check out of the summary.
  std::set<std::string> checks;
  std::vector<Finding> firsts;
  further.clear();
  for (const Finding& each : findings)
    (checks.insert(each.run().violation->invariant).second ? firsts : further).push_back(each);
  firsts.insert(firsts.end(), further.begin(), further.end());
  return firsts;
}

std::string needs_text(Families needs) {
  if (needs == 0) return "timing";
  std::string text = families_text(needs, " + ");
  if ((needs & lost_hosts_bit) != 0) text += text.empty() ? "a lost host" : " + a lost host";
  return text;
}

std::string tell_needs(const FailureCause& cause) {
  std::map<Families, std::vector<std::uint64_t>> by_needs;
  for (const FailureCause::Seed& each : cause.seeds) by_needs[each.needs].push_back(each.seed);
  std::string text;
  for (auto& [needs, seeds] : by_needs) {
    const bool is_cut = seeds.size() > examples_shown + 1;
    if (is_cut) seeds.resize(examples_shown + 1);
    text += fmt::format("{}{} (seed{} {}{})", text.empty() ? "" : ", or ", needs_text(needs),
                        seeds.size() == 1 ? "" : "s", fmt::join(seeds, " "), is_cut ? " …" : "");
  }
  text = "  needs at most: " + text + "\n";
  if ((cause.seeds.front().needs & lost_hosts_bit) == 0) return text;
  return text + fmt::format("  lost host: {}\n", one_line(cause.run.violation->failure.lost_hosts));
}

// The seeds of the group that no finding names.
std::string tell_others(const FailureGroup& group, const std::vector<Finding>& findings) {
  std::set<std::uint64_t> named;
  std::set<std::string> told;
  for (const Finding& each : findings) {
    if (each.group != &group) continue;
    told.insert(wording(*each.run().violation));
    named.insert(each.run().seed);
    if (each.cause == nullptr) continue;
    for (const FailureCause::Seed& examined : each.cause->seeds) named.insert(examined.seed);
  }
  std::string messages;
  std::string seeds;
  std::size_t listed = 0;
  for (const RunResult& run : group.examples) {
    if (told.insert(wording(*run.violation)).second)
      messages += fmt::format("  seed {} fails with another message: {}\n", run.seed,
                              run.violation->headline());
    if (named.contains(run.seed) || listed == examples_shown) continue;
    seeds += fmt::format("{} {}", listed == 0 ? ":" : "", run.seed);
    ++listed;
  }
  const std::uint64_t others = group.seeds - named.size();
  if (others == 0) return messages;
  return fmt::format(
      "  also fails in {} more seed{}{}{}; the shortest run is seed {} ({} events)\n{}",
      grouped(others), others == 1 ? "" : "s", seeds, listed > 0 && others > listed ? " …" : "",
      group.quickest.seed, grouped(group.quickest.totals.events), messages);
}

// The first example of each failed check is shown in full, and each further one in a few lines.
std::string tell_groups(const Report& report) {
  const std::vector<Finding> findings = findings_of(report);
  std::set<std::string> told_checks;
  std::set<std::string> told_groups;
  std::string text;
  std::string in_short;
  for (std::size_t at = 0; at < std::min(findings.size(), groups_shown); ++at) {
    const Finding& each = findings[at];
    const bool is_first = told_checks.insert(each.run().violation->invariant).second;
    const bool in_full = report.head.verbose || (is_first && told_checks.size() <= checks_in_full);
    std::string& to = in_full ? text : in_short;
    to += tell_violation(report.head, each.run(), in_full);
    if (each.cause != nullptr) to += tell_needs(*each.cause);
    if (told_groups.insert(each.group->signature).second) to += tell_others(*each.group, findings);
  }
  if (!in_short.empty()) text += "further failures, whose replays show the details:\n" + in_short;
  if (findings.size() > groups_shown) {
    text += fmt::format("and {} more kinds of failure\n", findings.size() - groups_shown);
  }
  return text;
}

std::string tell_known(const CampaignHead& head, const RunTotals& totals) {
  std::string text;
  for (const KnownCount& each : totals.known) {
    if (each.runs > 0) text += known_text(head, each, totals.runs);
  }
  return text;
}

std::string tell_counts(const RunTotals& totals) {
  std::string text;
  for (const NamedCount& count : totals.counters) {
    text += fmt::format("  {:>15} {}\n", grouped(count.value), count.name);
  }
  const auto seconds = static_cast<std::uint64_t>(totals.virtual_time.count()) / 1'000'000'000;
  return text + fmt::format("  {:>15} events in {} s of virtual time\n", grouped(totals.events),
                            grouped(seconds));
}

std::string tell_faults(const CampaignHead& head, const RunTotals& totals) {
  if (head.faults.empty() && totals.faults[FaultKind::preempt].injected == 0)
    return "  no faults\n";
  std::string text =
      fmt::format("  {:<14} {:>14} {:>16}\n", "fault", "times injected", "effects observed");
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    const FaultCount& count = totals.faults[kind];
    const bool can_be_added = is_always_enabled(kind) || kind == FaultKind::torn_write ||
                              rules_of(kind).is_usual_for_programs;
    const bool is_added = can_be_added && count.injected > 0;
    if (!head.faults.has(kind) && !is_added) continue;
    std::string_view remark;
    if (count.injected == 0)
      remark = "  not injected";  // no seed chose it, or there was nothing to affect
    if (count.injected > 0 && count.observed == 0) remark = "  no effect";
    text += fmt::format("  {:<14} {:>14} {:>16}{}\n", fault_kind_label(kind),
                        grouped(count.injected), grouped(count.observed), remark);
  }
  return text;
}

// A short campaign of existing programs has not got to all kinds.
std::string tell_tried_kinds(const CampaignHead& head, const RunTotals& totals) {
  if (!head.has_optional_faults || head.faults.by_name() || head.verbose) return {};
  std::array<std::vector<std::string_view>, 2> names;
  auto& [tried, untried] = names;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    const bool is_tried = totals.faults[kind].injected > 0;
    if (is_tried || head.faults.has(kind))
      (is_tried ? tried : untried).push_back(fault_kind_label(kind));
  }
  if (untried.empty() || tried.empty()) return {};
  if (tried.size() < untried.size())
    return fmt::format("only these kinds of faults were injected: {}\n", fmt::join(tried, ", "));
  return fmt::format("kinds of faults that no seed injected: {}\n", fmt::join(untried, ", "));
}

std::string tell_tried_families(const CampaignHead& head, const RunTotals& totals) {
  if (totals.families == 0)
    return head.has_optional_faults && !head.faults.by_name() ? "faults injected: none\n" : "";
  const std::string text = fmt::format("faults injected: {}\n", families_text(totals.families));
  std::string rest = families_text(all_families & ~totals.families);
  constexpr std::string_view moves = "moves";
  if (const std::size_t at = rest.find(moves); at != std::string::npos)
    rest.insert(at + moves.size(), " (a server at a new address)");
  return rest.empty() ? text : fmt::format("{}not injected: {}\n", text, rest);
}

std::string tell_progress(const Depth& depth) {
  if (depth.runs_with_faults == 0 || depth.progress == 0) return {};
  return fmt::format("  progress during the faults: in {} of {} runs, {} of {} operations\n",
                     grouped(depth.runs_with_progress), grouped(depth.runs_with_faults),
                     grouped(depth.progress_during), grouped(depth.progress));
}

// A campaign whose seeds do little work cannot find much, even if all its checks were evaluated.
std::string tell_work(const Report& report) {
  const RunTotals& totals = report.result.totals;
  if (report.result.planned < 2 || totals.depth.progress == 0 || totals.runs == 0) return {};
  const auto per_seed = [&totals](std::uint64_t count) {
    return grouped((count + totals.runs / 2) / totals.runs);
  };
  return fmt::format("operations in an average seed: {}, of which {} during the faults\n",
                     per_seed(totals.depth.progress), per_seed(totals.depth.progress_during));
}

std::string tell_phases(const Depth& depth, const std::string& name) {
  const auto probe = std::ranges::find(depth.probes, name, &ProbeDepth::name);
  if (depth.runs_with_faults == 0 || probe == depth.probes.end()) return {};
  return fmt::format("; {} during the faults, {} before, {} after", grouped(probe->during),
                     grouped(probe->before), grouped(probe->after));
}

std::string tell_probes(const RunTotals& totals) {
  std::string text = tell_progress(totals.depth);
  for (const NamedCount& each : totals.sometimes) {
    text += fmt::format(
        "  sometimes `{}`: {}{}\n", each.name,
        each.value == 0 ? "never seen" : fmt::format("seen in {} runs", grouped(each.value)),
        tell_phases(totals.depth, each.name));
  }
  for (const SiteCount& site : totals.sites) {
    text += fmt::format("  buggify `{}`: reached {} times, fired {} times\n", site.site,
                        grouped(site.passed), grouped(site.fired));
  }
  return text;
}

std::string tell_shortfalls(const Report& report) {
  std::string text;
  for (const Shortfall& each : shortfalls(report)) {
    if (each.is_minor && !report.head.verbose) continue;
    // Beside a failed seed, a shortfall does not decide the result.
    const char* const label = each.fails && report.result.failed == 0 ? "FAILED" : "warning";
    text += fmt::format("{}: {}\n", each.is_limit ? "simulator limit" : label, each.text);
  }
  return text;
}

std::string tell_statistics(const CampaignHead& head, const RunTotals& totals) {
  if (!head.verbose) return {};
  std::string text = fmt::format("statistics:\n  world: {}\n", head.flags) + tell_counts(totals) +
                     tell_faults(head, totals) + tell_probes(totals);
  for (const RunWarning& each : totals.relevant_warnings()) {
    if (each.is_expected) text += fmt::format("  expected: {}\n", warning_text(each, totals.runs));
  }
  return text;
}

std::string tell_checks(const CampaignHead& head, std::vector<RunTotals::Check> checks) {
  // By name, because the order in which they first came depends on the shards.
  std::ranges::sort(checks, {}, &RunTotals::Check::name);
  const std::size_t shown = head.verbose ? checks.size() : std::min(checks.size(), checks_shown);
  std::string text;
  for (std::size_t at = 0; at < shown; ++at) {
    const RunTotals::Check& check = checks[at];
    text += fmt::format("check `{}`: evaluated {} time{}, {} during the faults{}\n",
                        one_line(check.name), grouped(check.evaluations),
                        check.evaluations == 1 ? "" : "s", grouped(check.during_faults),
                        check.detects_loss ? "; it fails if the data is destroyed" : "");
  }
  if (shown == checks.size()) return text;
  return text + fmt::format("and {} more checks; --verbose lists them\n", checks.size() - shown);
}

std::string tell_attempts(std::vector<RunTotals::Attempts> commands) {
  std::ranges::sort(commands, {}, &RunTotals::Attempts::command);
  std::string text;
  for (const RunTotals::Attempts& each : commands) {
    std::vector<std::string> outcomes;
    for (const auto& [count, outcome] : {std::pair(each.passed, "passed"),
                                         {each.failed, "failed"},
                                         {each.disturbed, "disturbed"},
                                         {each.cut_off, "cut off while still running"}}) {
      if (count > 0) outcomes.push_back(fmt::format("{} {}", grouped(count), outcome));
    }
    if (outcomes.empty()) outcomes.emplace_back("none");
    text +=
        fmt::format("attempts of `{}`: {}\n", one_line(each.command), fmt::join(outcomes, ", "));
  }
  return text;
}

std::string tell_remarks(const CampaignHead& head, const RunTotals& totals) {
  constexpr std::size_t remarks_shown = 8;
  std::set<std::string> lines;  // sorted, because their order depends on the shards
  for (const RunWarning& each : totals.warnings) {
    if (!each.is_remark) continue;
    lines.insert(each.kind == RunWarning::Kind::control ? control_text(head, each) : each.text);
  }
  std::string text;
  std::size_t shown = 0;
  for (const std::string& line : lines) {
    if (shown == remarks_shown && !head.verbose)
      return text + fmt::format("and {} more notes; --verbose lists them\n", lines.size() - shown);
    text += fmt::format("note: {}\n", line);
    ++shown;
  }
  return text;
}

std::string without_faults_flag(const std::string& flags) {
  std::string words = " " + flags;
  constexpr std::string_view flag = " --faults ";
  if (const std::size_t at = words.rfind(flag); at != std::string::npos)
    words.erase(at, words.find(' ', at + flag.size()) - at);
  return words.erase(0, 1);
}

// Ten times as many seeds, after those that have passed. A time budget can leave the rest unused.
std::string more_seeds_command(CampaignHead head, std::uint64_t passed) {
  if (head.has_default_faults) head.flags = without_faults_flag(head.flags);
  const std::uint64_t count = std::min<std::uint64_t>(passed, UINT32_MAX / 10) * 10;
  const std::uint64_t end = std::min(head.seeds.last, head.seeds.first + passed - 1);
  const std::uint64_t last = end > UINT64_MAX - count ? 0 : end;
  return command_with(head, fmt::format("sim --seeds {}..{}", last + 1, last + count)) +
         (head.strict ? " --strict" : "");
}

std::string next_command(const Report& report) {
  const CampaignHead& head = report.head;
  const CampaignResult& result = report.result;
  if (result.planned == 0 || result.end == CampaignEnd::wrong_setup) return {};
  if (!report.causes.empty()) return shrink_command(head, report.causes.front().run.seed);
  if (!result.groups.empty()) {
    // Safety violations take precedence.
    const RunResult& run =
        std::ranges::min_element(result.groups, {}, [](const FailureGroup& each) {
          return std::pair(!can_shrink(*each.quickest.violation),
                           each.quickest.violation->liveness);
        })->quickest;
    return (can_shrink(*run.violation) ? shrink_command : replay_command)(head, run.seed);
  }
  if (result.unfinished.seeds > 0) return replay_command(head, result.unfinished.first_seed);
  if (head.finishes_sweep) return {};
  const int exit_code = exit_code_of(report);
  if (exit_code == exit_not_tested) return replay_command(head, head.shard.seed_at(head.seeds, 0));
  if (exit_code != exit_passed || head.shard.count > 1) return {};
  return more_seeds_command(head, result.totals.runs);
}

}  // namespace

std::string grouped(std::uint64_t number) {
  std::string digits = std::to_string(number);
  for (std::size_t at = digits.size(); at > 3; at -= 3) digits.insert(at - 3, ",");
  return digits;
}

std::string choices_text(std::string_view lines, std::string_view indent) {
  return lines.empty() ? "" : indented("choices:\n" + indented(lines, "  "), indent);
}

std::string replay_command(const CampaignHead& head, std::uint64_t seed) {
  return command_with(head, fmt::format("replay {}", seed));
}

std::string control_text(const CampaignHead& head, const RunWarning& warning) {
  const std::string words = fmt::format("replay {} {} {}", warning.seed.value_or(0),
                                        head.control_option, shell_word(warning.pattern));
  return fmt::format("{}\n  replay: {}", warning.text, command_with(head, words));
}

std::string known_text(const CampaignHead& head, const KnownCount& known, std::uint64_t runs) {
  return fmt::format("known failure `{}` in {} of {} seed{}; seed {}: {}\n  replay: {}\n",
                     known.pattern, grouped(known.runs), grouped(runs), runs == 1 ? "" : "s",
                     known.seed, known.example, replay_command(head, known.seed));
}

std::string text_of_findings(const Report& report) {
  const CampaignHead& head = report.head;
  const RunTotals& totals = report.result.totals;
  std::string text = tell_groups(report) + tell_later_cases(report) + tell_known(head, totals);
  if (totals.runs > 0) text += tell_statistics(head, totals) + tell_checks(head, totals.checks);
  if (report.result.planned > 0 || head.verbose) text += tell_attempts(totals.attempts);
  if (report.result.failed == 0) text += tell_work(report);
  if (report.result.planned > 0 && !head.faults.empty()) text += tell_coverage(head, totals);
  if (report.result.planned > 1 && report.result.failed == 0 && totals.runs > 0)
    text += tell_tried_families(head, totals) + tell_tried_kinds(head, totals);
  text += tell_excused(head, totals) + tell_own_exits(head, totals) + tell_remarks(head, totals);
  return printable_lines(text + head.warnings + tell_shortfalls(report));
}

std::string next_command_line(const Report& report) {
  const std::string command = report.head.is_in_test ? "" : next_command(report);
  return command.empty() ? "" : fmt::format("next: {}\n", command);
}

std::string text_report(const Report& report) {
  return text_of_findings(report) + verdict(report) + next_command_line(report);
}

std::string text_of_run(const CampaignHead& head, const RunResult& run) {
  const Report report = report_of(head, run);
  // A failure has the path among its details.
  const std::string path =
      report.result.groups.empty() ? indented(shown_evidence(head, run.value_path), "") : "";
  const std::string text = path + text_of_findings(report) + verdict_of_run(report, run.seed);
  // A run that crashed has no trace hash.
  return run.trace_hash == 0 ? text : text + fmt::format("trace hash: {:016x}\n", run.trace_hash);
}

}  // namespace piccolo::sim
