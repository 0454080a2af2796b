#pragma once

// The files of existing programs in a repro file, and what has become of them.

#include <span>
#include <string>
#include <vector>

#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

// Prepares a scenario with a `repro` for being written to `file`: records the digests of the files
// that its run `loaded` and that its commands name, and makes its directory relative to `file`.
void record_programs(Scenario& scenario, std::span<const std::string> loaded,
                     const std::string& file);

// If the repro file has been moved away from its programs, and the working directory has them, they
// start there.
void find_moved_programs(Scenario& scenario);

// One line for each command that is not as `recorded`, and each file that has changed.
std::vector<std::string> program_changes(const Scenario& scenario, const Programs& recorded);

}  // namespace piccolo::sim
