#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/sim/detail/shrink.hpp"

PICCOLO_DEPRECATED_HEADER(sim_shrink, "use the command `shrink`")
