// Links lose all packets: one link, both links of a pair, all links between two groups of hosts, or
// all except those of a ring.

#include <algorithm>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "process_instance.hpp"

namespace piccolo {
namespace {

InjectedFault cut(WorldImpl& world, std::vector<Link*> links) {
  for (Link* const link : links) {
    PICCOLO_ASSERT(link->from != link->to, "a host cannot be cut off from itself");
    link->model.cut();
    world.fault_begins(FaultKind::partition, link_id(link->from, link->to));
  }
  return world.handle([&world, links = std::move(links)] {
    for (Link* const link : links) {
      link->model.restore();
      world.fault_ends(FaultKind::partition, link_id(link->from, link->to));
    }
  });
}

// What the trace and the counts record of a wide cut: each link, unless the world is too large.
std::vector<std::uint64_t> recorded_links(const WorldImpl& world,
                                          const std::function<bool(HostId, HostId)>& test) {
  constexpr std::size_t itemised_hosts_max = 100;
  if (world.hosts.size() > itemised_hosts_max) return {UINT64_MAX};
  std::vector<std::uint64_t> links;
  for (HostId from = 0; from < world.hosts.size(); ++from) {
    for (HostId to = 0; to < world.hosts.size(); ++to) {
      if (test(from, to)) links.push_back(link_id(from, to));
    }
  }
  return links;
}

// Cuts each link for which `test(from, to)` is true.
InjectedFault cut_where(WorldImpl& world, std::function<bool(HostId, HostId)> test) {
  std::vector<std::uint64_t> recorded = recorded_links(world, test);
  std::function<void()> end =
      world.add_wide_fault({std::move(test), [](Link& link) { link.model.cut(); },
                            [](Link& link) { link.model.restore(); }, true});
  for (const std::uint64_t link : recorded) world.fault_begins(FaultKind::partition, link);
  return world.handle([&world, recorded = std::move(recorded), end = std::move(end)] {
    end();
    for (const std::uint64_t link : recorded) world.fault_ends(FaultKind::partition, link);
  });
}

}  // namespace

InjectedFault Cut::apply(WorldImpl& world) const { return cut(world, {&world.link(from, to)}); }

InjectedFault Partition::apply(WorldImpl& world) const {
  return cut(world, {&world.link(a, b), &world.link(b, a)});
}

InjectedFault Split::apply(WorldImpl& world) const {
  std::vector<bool> inside(world.hosts.size(), false);
  for (const HostId host : hosts) {
    PICCOLO_ASSERT(host < inside.size(), "a split names a host that does not exist");
    inside[host] = true;
  }
  const bool two_groups =
      std::ranges::count(inside, true) > 0 && std::ranges::count(inside, false) > 0;
  PICCOLO_ASSERT(two_groups, "a split needs hosts on both sides");
  return cut_where(world, [inside = std::move(inside)](HostId from, HostId to) {
    return inside[from] != inside[to];
  });
}

InjectedFault OnlyRing::apply(WorldImpl& world) const {
  const std::size_t count = world.hosts.size();
  PICCOLO_ASSERT(count >= 4, "a ring needs at least four hosts");
  return cut_where(world, [count](HostId from, HostId to) {
    const std::size_t distance = from < to ? to - from : from - to;
    return distance > 1 && distance + 1 < count;
  });
}

}  // namespace piccolo
