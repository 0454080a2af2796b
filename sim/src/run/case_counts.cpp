#include "run/case_counts.hpp"

#include <algorithm>
#include <tuple>

namespace piccolo::sim {

void add_cases(std::vector<RunTotals::Case>& to, const std::vector<RunTotals::Case>& from) {
  constexpr std::size_t cases_max = 20'000;  // a runner can invent names without end
  const auto key = [](const RunTotals::Case& each) {
    return std::tie(each.client, each.class_name, each.name);
  };
  for (const RunTotals::Case& added : from) {
    const auto sum = std::ranges::lower_bound(to, key(added), {}, key);
    if (sum == to.end() || key(*sum) != key(added)) {
      to.insert(sum, added);
      if (to.size() > cases_max) to.pop_back();
      continue;
    }
    if (added.failed_runs > 0 && (sum->failed_runs == 0 || added.failure < sum->failure))
      sum->failure = added.failure;
    sum->passes += added.passes;
    sum->met_faults += added.met_faults;
    sum->failed_runs += added.failed_runs;
  }
}

}  // namespace piccolo::sim
