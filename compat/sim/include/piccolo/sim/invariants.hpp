#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/node/world/invariants.hpp"

PICCOLO_DEPRECATED_HEADER(sim_invariants, "use piccolo/node/world/invariants.hpp")
