#include "search/shrink/paced_cases.hpp"

#include <algorithm>
#include <ranges>

#include "faults/steps.hpp"
#include "faults/suite_pass.hpp"

namespace piccolo::sim {
namespace {

using FailedRequests = piccolo::detail::Failure::Requests;

// The faults that wait for these requests, with the numbers that they would have in a calm run.
FaultPlan faults_at(const FaultPlan& plan, const std::vector<FailedRequests>& all, bool of_case) {
  // A fault that hits a request begins at the previous one, and the ends of a case are estimates.
  const std::uint64_t margin = of_case ? 2 : 0;
  FaultPlan found;
  for (const Fault& fault : plan) {
    if (!fault.moment || fault.moment->name != steps::request || fault.at.count() > 0) continue;
    const std::uint64_t nth = fault.moment->nth;
    for (const FailedRequests& each : all) {
      if (each.is_of_case != of_case || each.host != fault.moment->of ||
          nth + margin < each.first || nth > each.last + margin ||
          nth + each.first_if_calm <= each.first)
        continue;
      found.emplace_back(fault).moment->nth = nth + each.first_if_calm - each.first;
    }
  }
  return found;
}

void add_shifted(FailingCases& cases, const FailingCase& from, FaultPlan plan, std::int64_t shift) {
  for (Fault& each : plan) {
    const std::int64_t nth = static_cast<std::int64_t>(each.moment->nth) + shift;
    if (nth < 1) return;
    each.moment->nth = static_cast<std::uint64_t>(nth);
  }
  const auto is_same = [&plan](const FailingCase& each) { return each.plan == plan; };
  if (plan.empty() || std::ranges::any_of(cases, is_same)) return;
  cases.emplace_back(from).plan = std::move(plan);
}

// One pass as it was measured. Its latency is no fault, but it stays, because it lets a report tell
// which requests belong to a case.
FailingCase as_measured(FailingCase made, const piccolo::detail::Failure& failure) {
  made.scenario.passes = 1;
  made.scenario.same_order = failure.suite.same_order;
  if (made.network.size() != 1 || made.network.front().by >= piccolo::detail::paced_latency)
    return made;
  made.network.clear();
  made.scenario.link = LatencyModel{.base = piccolo::detail::paced_latency};
  return made;
}

// A case usually fails because of its own fault, and otherwise because of what the previous one has
// left behind.
void add_swept(FailingCases& cases, const FailingCase& from,
               const std::vector<std::vector<std::string>>& hits) {
  for (const std::vector<std::string>& lines : hits) {
    FaultPlan plan;
    for (const std::string& line : lines) {
      if (auto fault = parse_fault(line, from.scene)) plan.push_back(std::move(*fault));
    }
    add_shifted(cases, from, std::move(plan), 0);
  }
}

}  // namespace

FailingCases with_faults_of_failed_part(const FailingCase& failing,
                                        const piccolo::detail::Failure& failure) {
  constexpr std::int64_t shift_max = 8;
  constexpr std::size_t cases_max = 40;
  constexpr std::size_t alone_max = 4;
  FailingCases cases;
  if (failing.scenario.passes == 0 || (failing.plan.size() < 2 && failure.suite.faults.empty()))
    return cases;
  const FailingCase from = as_measured(failing, failure);
  add_swept(cases, from, failure.suite.faults);
  const FaultPlan of_case = faults_at(from.plan, failure.requests, true);
  // An earlier fault often adds the handshake of a new connection, so lower numbers come first.
  for (std::int64_t distance = 0; distance <= shift_max && cases.size() < cases_max; ++distance) {
    for (const std::int64_t shift : {-distance, distance}) {
      for (const Fault& each : of_case | std::views::take(alone_max))
        add_shifted(cases, from, {each}, shift);
      add_shifted(cases, from, of_case, shift);
    }
  }
  const FaultPlan of_pass = faults_at(from.plan, failure.requests, false);
  if (of_case.empty() && !of_pass.empty()) add_shifted(cases, from, {of_pass.back()}, 0);
  if (of_pass.size() < from.plan.size()) add_shifted(cases, from, of_pass, 0);
  return cases;
}

}  // namespace piccolo::sim
