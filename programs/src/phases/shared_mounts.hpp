#pragma once

// Volumes and files of the machine that several hosts mount.

#include <string>
#include <vector>

#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

// Whether what one host writes there must be visible on another.
bool is_shared(const sim::Programs& programs, const sim::ProgramSection::Mount& mount);

// One line for the directories of nodes that lose their disk faults by being shared, and one for
// those that are not shared although they lie within that of another host.
std::vector<std::string> remarks_about_mounts(const sim::Programs& programs);

}  // namespace piccolo::programs
