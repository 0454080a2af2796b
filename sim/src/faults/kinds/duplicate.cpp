// A link delivers some of its packets twice.

#include "faults/rules.hpp"

namespace piccolo {

const FaultRules duplicate_rules{
    .kind = FaultKind::duplicate,
    .needs = "packets on the link",
    .forms = {"duplicate {percent}% {end} -> {end} for {for}",
              "duplicate {percent}% {end} <-> {end} for {for}",
              "duplicate {percent}% on all links for {for}"},
    .draw = [](Fault& fault, const FaultScene& scene,
               Draws& draws) { draw_link_share(fault, scene, 100, draws); },
    .inject =
        [](World& world, const Fault& fault) {
          if (is_of_all_links(fault))
            return inject_on_all_links(world, fault, {.duplicate_ppm = ppm_of(fault)});
          return inject_on_link(world, fault, [&](HostId from, HostId to) {
            return Duplicate{from, to, ppm_of(fault)};
          });
        },
    .traced = Traced::link,
    .hosts_min = 2};

}  // namespace piccolo
