#include "wide_fault.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "process_instance.hpp"

namespace piccolo {
namespace {

// Sorted, because changing a link can schedule events.
std::vector<Link*> existing_links(const WorldImpl& world, const WideFault& fault) {
  std::vector<Link*> covered;
  for (Link* const link : world.all_links) {
    if (fault.covers(link->from, link->to)) covered.push_back(link);
  }
  std::ranges::sort(covered, {}, [](const Link* link) { return link_id(link->from, link->to); });
  return covered;
}

}  // namespace

std::function<void()> WorldImpl::add_wide_fault(WideFault fault) {
  fault.hosts = hosts.size();
  const auto added = wide_faults.insert(wide_faults.end(), std::move(fault));
  for (Link* const link : existing_links(*this, *added)) added->begin(*link);
  return [this, added] {
    const WideFault ended = std::move(*added);
    wide_faults.erase(added);
    for (Link* const link : existing_links(*this, ended)) ended.end(*link);
  };
}

Link& WorldImpl::link(HostId from, HostId to) {
  const std::uint64_t key = link_id(from, to);
  std::unique_ptr<Link>& link = links[key];
  if (link) return *link;
  PICCOLO_ASSERT(from < hosts.size() && to < hosts.size(), "no such host in this world");
  link = std::make_unique<Link>(*this, from, to, from == to ? options.loopback : options.link,
                                random.stream("link", key).next());
  all_links.push_back(link.get());
  for (const WideFault& fault : wide_faults) {
    if (fault.covers(from, to)) fault.begin(*link);
  }
  return *link;
}

bool WorldImpl::is_cut(HostId from, HostId to) const {
  if (const auto known = links.find(link_id(from, to)); known != links.end())
    return known->second->model.is_cut();
  return std::ranges::any_of(wide_faults, [from, to](const WideFault& fault) {
    return fault.cuts && fault.covers(from, to);
  });
}

}  // namespace piccolo
