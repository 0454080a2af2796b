#include "run/needed_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/config/printable.hpp"
#include "run/known_failures.hpp"

namespace piccolo::sim {
namespace {

bool has_matched(const RunResult& run, std::string_view pattern) {
  return std::ranges::any_of(run.totals.known, [pattern](const KnownCount& each) {
    return each.pattern == pattern && each.runs > 0;
  });
}

// The other faults stay as they are.
Scenario without_need(Scenario scenario, const NeededFault& need) {
  scenario.dropped_families |= need.families;
  if (!need.kind) return scenario;
  const FaultKind kind = *need.kind;
  scenario.profile.of(kind).count_max = 0;
  if (scenario.listed) {
    std::erase_if(*scenario.listed,
                  [kind](const ListedFault& each) { return fault_kind_of(each.line) == kind; });
  }
  return scenario;
}

}  // namespace

bool has_known_with_needs(const Scenario& scenario) {
  return std::ranges::any_of(scenario.known,
                             [](const auto& each) { return !split_known(each).needs.empty(); });
}

RunResult with_needs_confirmed(RunResult result, const Scenario& scenario,
                               const std::function<RunResult(const Scenario&)>& run) {
  Scenario confirmed = scenario;
  std::vector<RunWarning> warnings;
  const std::vector<KnownCount> all = result.totals.known;
  for (const std::string& entry : scenario.known) {
    if (!has_matched(result, entry)) continue;
    const KnownText text = split_known(entry);
    const auto is_not_needed = [&](const NeededFault& need) {
      Scenario control = without_need(scenario, need);
      control.known.emplace_back(text.pattern);
      const RunResult other = run(control);
      const bool has_failed_alike = has_matched(other, text.pattern);
      if (other.violation && !has_failed_alike) {
        warnings.push_back(
            {fmt::format("`{0}` is unconfirmed, because a seed fails `{1}` without `{2}`; "
                         "find that with `{3}`",
                         printable(entry, 200), other.violation->invariant, need.name,
                         need.kind ? fmt::format("--faults-max {}=0", need.name)
                                   : fmt::format("--faults all,-{}", need.name)),
             1});
      }
      return has_failed_alike;
    };
    const auto unneeded = std::ranges::find_if(text.needs, is_not_needed);
    if (unneeded == text.needs.end()) continue;
    std::erase(confirmed.known, entry);
    warnings.push_back(
        {.text = fmt::format("a failure that looks like `{}` also occurs without `{}`, so it "
                             "is not known",
                             printable(entry, 200), unneeded->name),
         .runs = 1,
         .kind = RunWarning::Kind::refuted_known,
         .pattern = entry});
  }
  if (confirmed.known != scenario.known) result = run(confirmed);
  result.totals.warnings.insert(result.totals.warnings.end(), warnings.begin(), warnings.end());
  // Runs of one campaign have the same list.
  std::vector<KnownCount> counts;
  for (const KnownCount& each : all) {
    const auto found = std::ranges::find(result.totals.known, each.pattern, &KnownCount::pattern);
    counts.push_back(found != result.totals.known.end() ? *found : KnownCount{each.pattern});
  }
  result.totals.known = std::move(counts);
  return result;
}

}  // namespace piccolo::sim
