#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/sim/detail/decision.hpp"

PICCOLO_DEPRECATED_HEADER(sim_decision, "use the command `when`")
