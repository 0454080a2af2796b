#include "results/program_summary.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <vector>

#include "piccolo/config/printable.hpp"
#include "results/sweep_summary.hpp"
#include "run/error_lines.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t entries_shown = 10;

std::string tell_rest(std::size_t shown, std::size_t all) {
  return shown == all ? "" : fmt::format("  and {} more; --verbose lists them\n", all - shown);
}

std::string tell_with_seeds(const RunTotals::ErrorLine& line) {
  return fmt::format("  seed {}{}: {}\n", line.seed,
                     line.runs == 1 ? "" : fmt::format(" and {} more", grouped(line.runs - 1)),
                     line.example);
}

std::string tell_coverage_of(std::span<const RunTotals::Case> cases, bool verbose) {
  std::map<std::string_view, int> namesakes;
  for (const RunTotals::Case& each : cases) ++namesakes[each.name];
  std::vector<std::string> missed;
  for (const RunTotals::Case& each : cases) {
    if (each.met_faults > 0) continue;
    const bool needs_class = namesakes[each.name] > 1 && !each.class_name.empty();
    missed.push_back(fmt::format("`{}{}`", needs_class ? each.class_name + "." : "", each.name));
  }
  const std::string text =
      fmt::format("cases of `{}`: {} of {} met a fault", one_line(cases.front().client),
                  grouped(cases.size() - missed.size()), grouped(cases.size()));
  if (missed.empty()) return text + "\n";
  const std::size_t shown = verbose ? missed.size() : std::min(missed.size(), entries_shown);
  return fmt::format("{}; these never did: {}\n{}", text,
                     fmt::join(std::span(missed).first(shown), ", "),
                     tell_rest(shown, missed.size()));
}

}  // namespace

std::string tell_later_cases(const Report& report) {
  const std::vector<RunTotals::Case>& cases = report.result.totals.cases;
  std::map<std::string_view, std::set<std::string_view>> classes;
  std::map<std::string_view, std::set<std::string_view>> failed_classes;
  for (const RunTotals::Case& each : cases) {
    classes[each.name].insert(each.class_name);
    if (each.failed_runs > 0) failed_classes[each.name].insert(each.class_name);
  }
  std::set<std::string_view> grouped_names;
  for (const FailureGroup& group : report.result.groups)
    grouped_names.insert(group.quickest.violation->invariant);
  // A group has the failures of all cases with its name, so it does not say which classes failed.
  std::vector<const RunTotals::Case*> later;
  for (const RunTotals::Case& each : cases) {
    if (each.failed_runs > 0 &&
        (!grouped_names.contains(each.name) || failed_classes[each.name].size() > 1))
      later.push_back(&each);
  }
  // The failure of a single run lists them itself.
  if (later.empty() || report.result.planned == 0) return {};
  const std::size_t shown =
      report.head.verbose ? later.size() : std::min(later.size(), entries_shown);
  std::string text;
  for (const RunTotals::Case* const each : std::span(later).first(shown)) {
    const bool needs_class = classes[each->name].size() > 1 && !each->class_name.empty();
    const std::string name = needs_class ? each->class_name + "." + each->name : each->name;
    const std::string what = grouped_names.contains(each->name)
                                 ? fmt::format("failed `{}`, one of the cases with this name", name)
                                 : fmt::format("also failed `{}`, after another case", name);
    text += fmt::format("seed {} {}: {}\n  replay: {}\n", each->failure.seed, what,
                        each->failure.text, replay_command(report.head, each->failure.seed));
    if (each->failed_runs > 1)
      text += fmt::format("  also fails in {} more seed{}\n", grouped(each->failed_runs - 1),
                          each->failed_runs == 2 ? "" : "s");
  }
  text += tell_rest(shown, later.size());
  if (!report.result.totals.sweeps.empty())
    text += "a replay ends at the first failure of its seed; add that to `known` to see the next\n";
  return text;
}

std::string tell_coverage(const CampaignHead& head, const RunTotals& totals) {
  std::string text;
  for (auto first = totals.cases.begin(); first != totals.cases.end();) {
    const auto end = std::find_if(first, totals.cases.end(), [&first](const auto& each) {
      return each.client != first->client;
    });
    text += tell_coverage_of({first, end}, head.verbose);
    first = end;
  }
  return text + tell_sweeps(head, totals);
}

std::string tell_excused(const CampaignHead& head, const RunTotals& totals) {
  const std::vector<RunTotals::ErrorLine> lines = rarest_first(totals.excused);
  if (lines.empty()) return {};
  const std::size_t shown = head.verbose ? lines.size() : std::min(lines.size(), entries_shown);
  std::string text = "excused messages, the rarest first:\n";
  for (const RunTotals::ErrorLine& line : std::span(lines).first(shown))
    text += tell_with_seeds(line);
  return text + tell_rest(shown, lines.size());
}

// A client can have many different errors, which must not push the one of a server out of the list.
std::string tell_own_exits(const CampaignHead& head, const RunTotals& totals) {
  constexpr std::size_t shown_per_program = 5;
  if (totals.exits.empty()) return {};
  std::string text =
      "programs that exited by themselves, the rarest first (`may_exit = false` makes that a "
      "failure):\n";
  std::map<std::string, std::size_t> by_program;
  std::size_t shown = 0;
  for (const RunTotals::ErrorLine& line : rarest_first(totals.exits)) {
    const std::size_t of_program = ++by_program[line.words.substr(0, line.words.find(' '))];
    if (of_program > shown_per_program && !head.verbose) continue;
    text += tell_with_seeds(line);
    ++shown;
  }
  return text + tell_rest(shown, totals.exits.size());
}

}  // namespace piccolo::sim
