#pragma once

// Keeps a repro file usable after its nodes or clients were renamed, or got another `count`.

#include <string>

#include "piccolo/sim/scenario.hpp"

namespace piccolo::programs {

// A name of `recorded` that the scenario's programs lack becomes that of the section at the same
// position, in the faults and the invariant. Returns a line of warning for each.
std::string follow_renames(sim::Scenario& scenario, const sim::Programs& recorded);

}  // namespace piccolo::programs
