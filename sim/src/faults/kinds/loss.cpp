// A link loses some of its packets.

#include "faults/rules.hpp"

namespace piccolo {

const FaultRules loss_rules{
    .kind = FaultKind::loss,
    .needs = "packets on the link that loses some",
    .forms = {"lose {percent}% {end} -> {end} for {for}",
              "lose {percent}% {end} <-> {end} for {for}",
              "lose {percent}% on all links for {for}"},
    .draw = [](Fault& fault, const FaultScene& scene,
               Draws& draws) { draw_link_share(fault, scene, 60, draws); },
    .inject =
        [](World& world, const Fault& fault) {
          if (is_of_all_links(fault))
            return inject_on_all_links(world, fault, {.loss_ppm = ppm_of(fault)});
          return inject_on_link(
              world, fault, [&](HostId from, HostId to) { return Loss{from, to, ppm_of(fault)}; });
        },
    .traced = Traced::link,
    .hosts_min = 2};

}  // namespace piccolo
