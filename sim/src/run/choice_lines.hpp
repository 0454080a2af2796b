#pragma once

#include <cstdint>
#include <string>

#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

// What the seed chooses for its run, as whole lines such as "task order: fifo". Leaves out what the
// scenario or the world fixes, and what has no effect in this world. To know that, it builds the
// world, and so can throw or crash as `run_world` does. Empty if the scenario is not valid.
std::string choice_lines(const WorldDescription& world, const Scenario& scenario,
                         std::uint64_t seed);

}  // namespace piccolo::sim
