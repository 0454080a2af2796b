// A link has a higher latency.

#include "faults/rules.hpp"

namespace piccolo {

const FaultRules delay_rules{
    .kind = FaultKind::delay,
    .needs = "packets on the slow link",
    .forms = {"delay {end} -> {end} by {by} for {for}", "delay {end} <-> {end} by {by} for {for}",
              "delay all links by {by} for {for}",
              "delay all links by {by} and up to {jitter} more for {for}",
              "delay all links by {by} and rarely up to {jitter} more for {for}"},
    .draw =
        [](Fault& fault, const FaultScene& scene, Draws& draws) {
          draw_link(fault, scene, draws);
          fault.by = draws.between(Duration(std::chrono::milliseconds(10)),
                                   Duration(std::chrono::seconds(3)));
        },
    .inject =
        [](World& world, const Fault& fault) {
          if (is_of_all_links(fault)) {
            LinkFault effect{.delay = fault.by};
            if (fault.form == DelayForm::all_with_jitter) effect.jitter = Duration(fault.amount);
            if (fault.form == DelayForm::all_with_rare_jitter)
              effect.rare_jitter = Duration(fault.amount);
            return inject_on_all_links(world, fault, effect);
          }
          return inject_on_link(world, fault,
                                [&](HostId from, HostId to) { return Delay{from, to, fault.by}; });
        },
    .traced = Traced::link,
    .hosts_min = 2};

}  // namespace piccolo
