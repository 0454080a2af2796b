// Some hosts are isolated one after another, and reconnected in a different order. `pick`
// determines the times.

#include "faults/rules.hpp"

namespace piccolo {

const FaultRules swizzle_rules{
    .kind = FaultKind::swizzle,
    .needs = "packets to or from the hosts that are cut off",
    .forms = {"swizzle {hosts} for {for} #{pick}"},
    .draw =
        [](Fault& fault, const FaultScene& scene, Draws& draws) {
          fault.subjects = draw_hosts(scene, scene.hosts.size(), draws);
          fault.pick = draws.next();
        },
    .inject = [](World& world, const Fault& fault) -> Injected {
      return {world.inject(detail::HealableSwizzle{{fault.subjects, fault.lasting, fault.pick}})};
    },
    .hosts_min = 2};

}  // namespace piccolo
