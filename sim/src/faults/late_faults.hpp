#pragma once

// A run can change its plan: after it has measured a failover, or when it is reseeded.

#include "piccolo/sim/fault_plan.hpp"

namespace piccolo::sim {

// The faults that begin at `at` or later, without those that contradict a fault in `begun`.
FaultPlan late_faults(const FaultPlan& plan, Duration at, const FaultPlan& begun,
                      const FaultScene& scene);

}  // namespace piccolo::sim
