#pragma once

// Finds the faults that have met a value's messages and processes, from what both have recorded.
// `FollowedFiles` adds those that have met its files.

#include "trace/follow/step_log.hpp"

namespace piccolo::sim {

// After the run, so it does not use the world. A fault gets its rank from the step that it has hit.
void add_fault_hits(StepLog& log);

}  // namespace piccolo::sim
