#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/sim/detail/network_shape.hpp"

PICCOLO_DEPRECATED_HEADER(sim_network_shape,
                          "use Simulation, which draws links and kernel settings")
