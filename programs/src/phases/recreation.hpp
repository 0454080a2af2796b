#pragma once

// Which hosts can be recreated, and what they keep.

#include "piccolo/net_sim/world.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

// Call it for each node that is not a job. `container` is that of its programs; null without an
// image. The mounts of the section must include the volumes of its image.
void allow_recreation(World& world, ProcessId node, const sim::ProgramSection& section,
                      const posix::Executable::Container* container);

}  // namespace piccolo::programs
