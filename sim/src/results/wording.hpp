#pragma once

// All failures of a check are one group. What their messages say can still tell causes apart.

#include <string>

#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

// The first line of the detail without numbers and `values`. Empty unless the failure is grouped by
// the name of its invariant alone.
std::string wording(const Violation& violation);

}  // namespace piccolo::sim
