// The name server gives wrong answers for a host, late answers, or none. resolver.cpp applies this
// to lookups.

#include "piccolo/core/assert.hpp"
#include "process_instance.hpp"

namespace piccolo {

InjectedFault NameTrouble::apply(WorldImpl& world) const {
  PICCOLO_ASSERT(late.count() >= 0, "a name cannot be answered before it is looked up");
  if (what == What::moved) {
    PICCOLO_ASSERT(moved_to < world.hosts.size(), "a name can only be moved to a host that exists");
    PICCOLO_ASSERT(moved_to != host, "the name already leads to this host");
  }
  PICCOLO_ASSERT(what != (is_of_groups ? What::moved : What::absent),
                 "`absent` needs `is_of_groups`, and `moved` cannot have it");
  Host& target = world.host(host);
  target.name_trouble = std::make_shared<const NameTrouble>(*this);
  world.fault_begins(kind, host, static_cast<std::int64_t>(what));
  return world.handle([&world, &target, own = target.name_trouble] {
    world.fault_ends(kind, target.id);
    const bool replaced = target.name_trouble != own;
    if (!replaced) target.name_trouble.reset();
  });
}

}  // namespace piccolo
