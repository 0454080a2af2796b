#pragma once

// A theme chooses its targets without regard to who may be hit. These correct that.

#include <vector>

#include "piccolo/sim/fault.hpp"

namespace piccolo {

// A clean stop replaces the kill of a trusted node, and other faults of such a node are later
// skipped. A fault that was left to `busiest` chooses among the untrusted nodes.
void avoid_trusted(Fault& fault, const FaultScene& scene);

// A restart heals a worker that an earlier fault has left stuck, before any check can notice. So
// this leaves out the nodes that call others, and that nobody calls. Returns the faults that
// replace this one.
std::vector<Fault> without_callers(const Fault& fault, const FaultScene& scene);

}  // namespace piccolo
