// A link has little bandwidth.

#include "faults/rules.hpp"

namespace piccolo {

const FaultRules throttle_rules{
    .kind = FaultKind::throttle,
    .needs = "packets on the slow link",
    .forms = {"throttle {end} -> {end} to {rate}B/s for {for}",
              "throttle {end} <-> {end} to {rate}B/s for {for}",
              "throttle all links to {rate}B/s for {for}"},
    .draw =
        [](Fault& fault, const FaultScene& scene, Draws& draws) {
          draw_link(fault, scene, draws);
          // From about one packet per second to the needs of a busy node.
          const std::uint64_t most = std::uint64_t{1000} << draws.below(7);
          fault.amount = static_cast<std::int64_t>(draws.between(most / 4, most));
        },
    .inject =
        [](World& world, const Fault& fault) {
          const auto rate = static_cast<std::uint64_t>(fault.amount);
          if (is_of_all_links(fault))
            return Injected{
                world.inject(detail::AllLinks{.kind = fault.kind, .bytes_per_second = rate})};
          return inject_on_link(world, fault,
                                [&](HostId from, HostId to) { return Throttle{from, to, rate}; });
        },
    .traced = Traced::link,
    .hosts_min = 2};

}  // namespace piccolo
