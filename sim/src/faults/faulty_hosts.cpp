#include "faults/faulty_hosts.hpp"

#include <algorithm>
#include <set>

#include "faults/rules.hpp"
#include "faults/subjects.hpp"

namespace piccolo {
namespace {

using HostSet = std::set<std::uint32_t>;

HostSet node_hosts_in(std::uint32_t subject, const Fault& fault, const FaultScene& scene) {
  const std::uint32_t host = host_of_subject(subject, fault, scene);
  if (host == any_client) return {};
  if (is_role(host) || host < scene.node_hosts()) return {host};
  HostSet hosts;
  for (HostId each = 0; host == all_nodes && each < scene.node_hosts(); ++each) hosts.insert(each);
  return hosts;
}

// Alternatives: it is enough that the hosts of one of these sets are faulty. Never empty.
std::vector<HostSet> hosts_to_blame(const Fault& fault, const FaultScene& scene) {
  if (fault.kind == FaultKind::partition && fault.form == PartitionForm::ring)
    return {node_hosts_in(all_nodes, fault, scene)};
  if (fault.kind == FaultKind::action) return {HostSet()};
  if (fault.kind == FaultKind::names) return {node_hosts_in(fault.subjects[0], fault, scene)};
  std::vector<HostSet> sets;
  for (const std::uint32_t subject : fault.subjects) {
    HostSet hosts = node_hosts_in(subject, fault, scene);
    if (hosts.empty()) continue;
    if (sets.empty() || !has_value(fault, "{hosts}")) sets.emplace_back();
    sets.back().merge(hosts);
  }
  if (sets.empty()) sets.emplace_back();
  return sets;
}

}  // namespace

std::size_t FaultyHosts::needed_by(const Fault& fault, const FaultScene& scene) {
  std::size_t fewest = SIZE_MAX;
  for (const HostSet& hosts : hosts_to_blame(fault, scene)) fewest = std::min(fewest, hosts.size());
  return fewest;
}

bool FaultyHosts::admit(const Fault& fault, const FaultScene& scene, Duration from,
                        Duration until) {
  if (!scene.hosts_max) return true;
  until =
      rules_of(fault.kind).leaves_damage ? Duration::max() : std::max(until, from + Duration(1));
  HostSet faulty;
  for (const Span& span : spans_) {
    if (span.from < until && from < span.until) faulty.insert(span.host);
  }
  const auto count_new = [&faulty](const HostSet& hosts) {
    return static_cast<std::size_t>(std::ranges::count_if(
        hosts, [&faulty](std::uint32_t host) { return !faulty.contains(host); }));
  };
  const std::vector<HostSet> sets = hosts_to_blame(fault, scene);
  const HostSet& blamed = *std::ranges::min_element(sets, {}, count_new);
  if (!blamed.empty() && faulty.size() + count_new(blamed) > *scene.hosts_max) return false;
  for (const std::uint32_t host : blamed) {
    const auto covers = [&](const Span& span) {
      return span.host == host && span.from <= from && until <= span.until;
    };
    if (std::ranges::none_of(spans_, covers)) spans_.push_back({host, from, until});
  }
  return true;
}

void FaultyHosts::release(HostId host, Duration until) {
  std::erase_if(spans_, [&](const Span& span) { return span.host == host && span.until == until; });
}

void FaultyHosts::forget_before(Duration time) {
  std::erase_if(spans_, [time](const Span& span) { return span.until <= time; });
}

}  // namespace piccolo
