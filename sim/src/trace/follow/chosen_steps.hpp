#pragma once

// Selects what a path tells, after the run.

#include <cstddef>

#include "trace/follow/step_log.hpp"

namespace piccolo::sim {

// Adds remarks and ranks to the log, and returns at most `steps_max` steps, or an obstacle. It does
// not use the world. `faults` are the counts of the run.
ValuePath choose_steps(StepLog& log, const FaultCounts& faults, std::size_t steps_max);

}  // namespace piccolo::sim
