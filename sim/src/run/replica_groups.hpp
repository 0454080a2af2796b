#pragma once

// One bug is one group of failures, whichever replica it hits.

#include <string>

#include "piccolo/net_sim/world.hpp"
#include "piccolo/sim/programs.hpp"
#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

// For `Failure::group`: the signature, with one name for all replicas. Replicas are the processes
// whose names differ only in numbers, and the sections that the user has given the same program.
std::string group_of_replicas(const Violation& violation, const World& world,
                              const Programs& programs);

}  // namespace piccolo::sim
