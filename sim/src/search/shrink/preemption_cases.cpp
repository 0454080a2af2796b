#include "search/shrink/preemption_cases.hpp"

#include <algorithm>
#include <ranges>
#include <span>

#include "run/run_preemptions.hpp"
#include "scenario/aim_keys.hpp"

namespace piccolo::sim {
namespace {

FailingCase with_points(FailingCase from, std::span<const std::string> points) {
  std::erase_if(from.plan, [points](const Fault& each) {
    return each.kind == FaultKind::preempt && std::ranges::count(points, each.point) == 0;
  });
  return from;
}

}  // namespace

FailingCase with_listed_preemptions(FailingCase from, const std::vector<std::string>& lines) {
  turn_off_random_preemptions(from.scenario);
  for (const std::string& line : lines) {
    if (auto fault = parse_fault(line, from.scene)) from.plan.push_back(std::move(*fault));
  }
  return from;
}

void limit_random_preemptions(Scenario& scenario, bool was_preempted) {
  auto& most = scenario.profile.of(FaultKind::preempt).count_max;
  most = was_preempted ? most.value_or(limit_max) : 0;
}

FailingCases with_fewer_points(const FailingCase& from) {
  constexpr std::size_t most_parts = 16;
  std::vector<std::string> points;  // the latest first
  for (const Fault& each : from.plan | std::views::reverse) {
    if (each.kind == FaultKind::preempt && std::ranges::count(points, each.point) == 0)
      points.push_back(each.point);
  }
  FailingCases cases;
  for (std::size_t parts = 2; parts <= most_parts && parts < 2 * points.size(); parts *= 2) {
    for (std::size_t part = 0; part < parts; ++part) {
      const std::size_t begin = points.size() * part / parts;
      const std::size_t size = points.size() * (part + 1) / parts - begin;
      if (size > 0) cases.push_back(with_points(from, std::span(points).subspan(begin, size)));
    }
  }
  return cases;
}

FailingCases with_faults_ahead(const FailingCase& from) {
  FailingCase ahead = with_points(from, {});
  if (ahead.plan.empty() || ahead.plan.size() == from.plan.size()) return {};
  for (Fault& each : ahead.plan) {
    Duration delay{0};
    for (const Fault& other : from.plan) {
      if (other.kind == FaultKind::preempt && other.at <= each.at) delay += other.by;
    }
    each.at -= std::min(each.at, delay);
  }
  return {ahead};
}

}  // namespace piccolo::sim
