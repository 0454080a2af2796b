#pragma once

// The world of `piccolo-run`: the nodes and clients in `Scenario::programs`.

#include "piccolo/sim/world_description.hpp"

namespace piccolo::programs {

sim::WorldDescription programs_world();

}  // namespace piccolo::programs
