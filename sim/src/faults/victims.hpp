#pragma once

// A theme chooses its targets without regard to who may be hit. These correct that.

#include <vector>

#include "piccolo/sim/fault.hpp"

namespace piccolo {

// A fault that a trusted node would be spared goes to another node. If there is none, or the fault
// was meant for that node, a clean stop replaces its kill.
void avoid_trusted(Fault& fault, const FaultScene& scene);

// A restart heals a worker that an earlier fault has left stuck, before any check can notice. So
// this leaves out the nodes that call others, and that nobody calls. Returns the faults that
// replace this one.
std::vector<Fault> without_callers(const Fault& fault, const FaultScene& scene);

}  // namespace piccolo
