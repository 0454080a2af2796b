#include "search/shrink/fewer_faults.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace piccolo::sim {

FailingCase with_faults(const FailingCase& from, std::size_t begin, std::size_t end, bool inside) {
  FailingCase part = from;
  part.plan.clear();
  for (std::size_t index = 0; index < from.plan.size(); ++index) {
    if ((index >= begin && index < end) == inside) part.plan.push_back(from.plan[index]);
  }
  return part;
}

FailingCase without_faults(FailingCase from) {
  from.plan.clear();
  from.network.clear();
  return from;
}

FailingCases parts_of(const FailingCase& from, std::size_t count) {
  FailingCases cases;
  const std::size_t size = from.plan.size();
  for (const bool inside : {true, false}) {
    for (std::size_t part = 0; part < count; ++part)
      cases.push_back(with_faults(from, size * part / count, size * (part + 1) / count, inside));
  }
  return cases;
}

FailingCases with_faster_network(const FailingCase& from) {
  if (from.network.empty()) return {};
  FailingCases cases{from};
  cases.front().network.clear();
  for (std::size_t at = 0; from.network.size() > 1 && at < from.network.size(); ++at) {
    FaultPlan& fewer = cases.emplace_back(from).network;
    fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(at));
  }
  return cases;
}

// Most failures of servers need only these kinds. One run then saves the dozen that would drop
// the others chunk by chunk, and a wrong guess costs little, because it has few faults.
FailingCases with_likely_kinds(const FailingCase& from) {
  constexpr std::size_t few = 8;
  if (from.plan.size() <= few) return {};
  using enum FaultKind;
  const std::vector<std::vector<FaultKind>> guesses{
      {crash, power_loss},
      {partition, pause},
      {crash, power_loss, torn_write, disk_error, full_disk, damage, read_error},
      {crash, power_loss, partition, pause}};
  FailingCases cases;
  for (const std::vector<FaultKind>& kinds : guesses) {
    FailingCase part = from;
    std::erase_if(part.plan, [&kinds](const Fault& fault) {
      return std::ranges::find(kinds, fault.kind) == kinds.end();
    });
    if (!part.plan.empty() && 2 * part.plan.size() <= from.plan.size())
      cases.push_back(std::move(part));
  }
  return cases;
}

FailingCases suspects_alone(const FailingCase& from, const Failure& failure, std::size_t count) {
  FailingCases cases;
  for (const Failure::Suspect& suspect : failure.suspects) {
    if (!failure.cause_at || cases.size() == count) break;
    FailingCase alone = from;
    std::erase_if(alone.plan, [&suspect](const Fault& each) {
      return each.kind != suspect.kind || each.at != suspect.planned_at;
    });
    if (!alone.plan.empty()) cases.push_back(std::move(alone));
  }
  return cases;
}

}  // namespace piccolo::sim
