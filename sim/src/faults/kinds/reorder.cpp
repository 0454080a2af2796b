// A link delays some of its packets, so that later ones overtake them.

#include "faults/rules.hpp"

namespace piccolo {

const FaultRules reorder_rules{
    .kind = FaultKind::reorder,
    .needs = "packets on the link",
    .forms = {"reorder {percent}% {end} -> {end} by up to {by} for {for}",
              "reorder {percent}% {end} <-> {end} by up to {by} for {for}",
              "reorder {percent}% on all links by up to {by} for {for}"},
    .draw =
        [](Fault& fault, const FaultScene& scene, Draws& draws) {
          draw_link_share(fault, scene, 100, draws);
          fault.by = draws.between(Duration(std::chrono::milliseconds(1)),
                                   Duration(std::chrono::milliseconds(500)));
        },
    .inject =
        [](World& world, const Fault& fault) {
          if (is_of_all_links(fault))
            return inject_on_all_links(world, fault,
                                       {.reorder_ppm = ppm_of(fault), .reorder_by = fault.by});
          return inject_on_link(world, fault, [&](HostId from, HostId to) {
            return Reorder{from, to, ppm_of(fault), fault.by};
          });
        },
    .traced = Traced::link,
    .hosts_min = 2};

}  // namespace piccolo
