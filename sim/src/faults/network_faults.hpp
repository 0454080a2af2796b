#pragma once

// A slow or lossy network as a fast one with faults, which can then be listed and shrunk.

#include "piccolo/net_sim/world.hpp"
#include "piccolo/sim/fault_plan.hpp"

namespace piccolo {

// What is left of this link without its faults.
LinkOptions fast_link(const LinkOptions& link);
// Without the delays that are longer than those of Linux on an idle machine.
TcpOptions with_fast_timers(TcpOptions tcp);

// The faults that turn `fast_link(link)` into `link`, for the whole fault phase. They come on top
// of the enabled kinds, unless the profile allows none of their kind.
FaultPlan network_faults(const LinkOptions& link, const FaultScene& scene,
                         const FaultProfile& profile);

}  // namespace piccolo
