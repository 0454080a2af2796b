#pragma once

// Some default faults are rare in production, and a team may decide not to handle them.

#include <string>
#include <vector>

#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

// One line for each such fault of `shrunk` that the user has not asked for in `campaign`: what it
// is, and how to opt out.
std::vector<std::string> unusual_faults(const WorldDescription& world, const Scenario& campaign,
                                        const Scenario& shrunk);

}  // namespace piccolo::sim
