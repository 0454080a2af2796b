#pragma once

// The world of `piccolo-run`: the nodes and clients in `Scenario::programs`.

#include "piccolo/sim/world_description.hpp"

namespace piccolo::posix {

sim::WorldDescription programs_world();

}  // namespace piccolo::posix
