// Hosts are cut off one by one, and return in a different order. FoundationDB calls this
// swizzle-clogging. It finds bugs that depend on which host left first.

#include <memory>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "process_instance.hpp"

namespace piccolo {

InjectedFault Clog::apply(WorldImpl& world) const {
  const auto touches = [at = world.host(host).id](HostId from, HostId to) {
    return from == at || to == at;
  };
  const auto begin = [](Link& link) {
    link.model.cut();
    ++link.swizzled;
  };
  const auto end = [](Link& link) {
    link.model.restore();
    --link.swizzled;
  };
  return world.lasting_fault(kind, host, 0, world.add_wide_fault({touches, begin, end, true}));
}

void Swizzle::apply(WorldImpl& world) const {
  detail::HealableSwizzle{*this}.apply(world).detach();
}

InjectedFault detail::HealableSwizzle::apply(WorldImpl& world) const {
  const Duration lasting = swizzle.lasting;
  PICCOLO_ASSERT(lasting.count() >= 0, "a swizzle cannot end before it begins");
  for (const HostId host : swizzle.hosts) world.host(host);  // must exist
  const Random random = Random(swizzle.pick).child("swizzle");
  // By the position of the host; empty once the swizzle is healed.
  const auto clogs = std::make_shared<std::vector<InjectedFault>>(swizzle.hosts.size());
  for (std::size_t at = 0; at < swizzle.hosts.size(); ++at) {
    // Each host leaves in the first half and returns in the second. The two times are independent,
    // and so are the two orders.
    const HostId host = swizzle.hosts[at];
    Draws draws = random.stream("host", host);
    const Duration leaves = draws.between(Duration(0), lasting / 2);
    const Duration returns = draws.between(lasting / 2, lasting);
    world.at(saturating_add(world.now, leaves), [&world, host, clogs, at] {
      if (!clogs->empty()) (*clogs)[at] = Clog{host}.apply(world);
    });
    world.at(saturating_add(world.now, returns), [clogs, at] {
      if (!clogs->empty()) (*clogs)[at].heal();
    });
  }
  return world.handle([clogs] { clogs->clear(); });
}

}  // namespace piccolo
