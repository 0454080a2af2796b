#include "run/case_counts.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

namespace piccolo::sim {

void add_cases(std::vector<RunTotals::Case>& to, const std::vector<RunTotals::Case>& from) {
  constexpr std::size_t cases_max = 20'000;  // a runner can invent names without end
  const auto key = [](const RunTotals::Case& each) {
    return std::tie(each.client, each.class_name, each.name);
  };
  // Inserting each new case at its place would take quadratic time, so they are merged at the end.
  std::map<decltype(key(to.front())), RunTotals::Case> fresh;
  for (const RunTotals::Case& added : from) {
    const auto place = std::ranges::lower_bound(to, key(added), {}, key);
    const bool is_old = place != to.end() && key(*place) == key(added);
    if (!is_old && fresh.try_emplace(key(added), added).second) continue;
    RunTotals::Case* const sum = is_old ? &*place : &fresh.at(key(added));
    if (added.failed_runs > 0 && (sum->failed_runs == 0 || added.failure < sum->failure))
      sum->failure = added.failure;
    sum->passes += added.passes;
    sum->met_faults += added.met_faults;
    sum->failed_runs += added.failed_runs;
  }
  if (fresh.empty()) return;
  std::vector<RunTotals::Case> all;
  auto old = to.begin();
  for (auto& [its_key, each] : fresh) {
    for (; old != to.end() && key(*old) < its_key; ++old) all.push_back(std::move(*old));
    all.push_back(std::move(each));
  }
  std::move(old, to.end(), std::back_inserter(all));
  all.resize(std::min(all.size(), cases_max));
  to = std::move(all);
}

void add_sweeps(std::vector<RunTotals::Sweep>& to, const std::vector<RunTotals::Sweep>& from) {
  using Sweep = RunTotals::Sweep;
  const auto size_of = [](const Sweep::Part& part) { return part.hits.size(); };
  for (const Sweep& added : from) {
    const auto sum = std::ranges::find(to, added.client, &Sweep::client);
    if (sum == to.end()) {
      to.push_back(added);
      continue;
    }
    if (!std::ranges::equal(sum->parts, added.parts, {}, size_of, size_of)) continue;
    for (std::size_t part = 0; part < added.parts.size(); ++part) {
      std::string& hits = sum->parts[part].hits;
      std::ranges::transform(hits, added.parts[part].hits, hits.begin(),
                             [](char one, char other) { return static_cast<char>(one | other); });
    }
    sum->seeds += added.seeds;
    sum->aimed += added.aimed;
    sum->achieved += added.achieved;
  }
}

bool is_complete(const RunTotals::Sweep::Part& part) noexcept {
  return part.hits.find_first_not_of(all_hits) == std::string::npos;
}

bool is_complete(const RunTotals::Sweep& sweep) noexcept {
  return std::ranges::all_of(sweep.parts, [](const auto& each) { return is_complete(each); });
}

}  // namespace piccolo::sim
