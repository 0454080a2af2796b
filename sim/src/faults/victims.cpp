#include "faults/victims.hpp"

#include <algorithm>
#include <utility>

#include "faults/rules.hpp"
#include "faults/subjects.hpp"
#include "faults/trusted_nodes.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo {
namespace {

bool kills(const Fault& fault) noexcept {
  return fault.kind == FaultKind::crash || fault.kind == FaultKind::power_loss;
}

bool only_calls(HostId host, const FaultScene& scene) {
  using Link = std::pair<HostId, HostId>;
  return std::ranges::count(scene.used_links, host, &Link::first) > 0 &&
         std::ranges::count(scene.used_links, host, &Link::second) == 0;
}

// The fault once for each node, or each of their hosts.
std::vector<Fault> for_each_victim(const Fault& fault, const FaultScene& scene) {
  std::vector<Fault> all;
  const std::size_t count = names_processes(fault) ? scene.processes.size() : scene.node_hosts();
  for (std::uint32_t subject = 0; subject < count; ++subject)
    all.emplace_back(fault).subjects = {subject};
  return all;
}

// Without a random number, so that the other faults stay the same.
Fault pick_by_time(std::vector<Fault> faults) {
  const auto at = static_cast<std::uint64_t>(faults.front().at.count());
  return std::move(faults[mix64(at) % faults.size()]);
}

}  // namespace

void avoid_trusted(Fault& fault, const FaultScene& scene) {
  if (scene.trusted.empty() || fault.subjects.size() != 1) return;
  const std::uint32_t subject = fault.subjects.front();
  const auto harms = [&scene](const Fault& each) {
    return harms_trusted(each, scene.trusted, scene);
  };
  if (subject == any_client || (is_id(subject) && !harms(fault))) return;
  std::vector<Fault> others = for_each_victim(fault, scene);
  if (std::erase_if(others, harms) == 0) return;
  if (kills(fault) && (others.empty() || is_id(subject))) {
    if (is_id(subject) && !names_processes(fault)) {
      const auto node = std::ranges::find(scene.trusted, subject,
                                          [&scene](ProcessId each) { return scene.host_of[each]; });
      fault.subjects = {*node};
    }
    fault.kind = FaultKind::stop;
  } else if (!others.empty() && subject == busiest_node) {
    fault = pick_by_time(std::move(others));
    fault.files.clear();
  }
}

std::vector<Fault> without_callers(const Fault& fault, const FaultScene& scene) {
  if (!kills(fault) && fault.kind != FaultKind::stop) return {fault};
  const auto hits_caller = [&scene](const Fault& each) {
    return only_calls(host_of_subject(each.subjects.front(), each, scene), scene);
  };
  const std::uint32_t subject = fault.subjects.front();
  const bool is_any = subject == any_node || subject == busiest_node || subject == all_nodes;
  if (!is_any && !hits_caller(fault)) return {fault};
  std::vector<Fault> others = for_each_victim(fault, scene);
  if (std::erase_if(others, hits_caller) == 0) return {fault};
  if (subject == all_nodes || others.empty()) return others;
  return {pick_by_time(std::move(others))};
}

}  // namespace piccolo
