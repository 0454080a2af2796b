#pragma once

// Volumes and files of the machine that several hosts mount.

#include <string>
#include <vector>

#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

// Whether what one host writes there must be visible on another.
bool is_shared(const sim::Programs& programs, const sim::ProgramSection::Mount& mount);

// A line for each directory of a node that loses its disk faults by being shared, and for each that
// is not shared although it lies within that of another host.
std::vector<std::string> warnings_about_mounts(const sim::Programs& programs);

}  // namespace piccolo::programs
