#pragma once

// The files of existing programs in a repro file, and what has become of them. Each function that
// reports changes returns lines that begin with "warning:".

#include <string>

#include "piccolo/sim/scenario.hpp"

namespace piccolo::programs {

// If the repro file has been moved away from its programs, and the working directory has them, they
// start there.
void find_moved_programs(sim::Scenario& scenario);

// For the commands that are not as `recorded`, and the files that have changed.
std::string program_changes(const sim::Scenario& scenario, const sim::Programs& recorded);

}  // namespace piccolo::programs
