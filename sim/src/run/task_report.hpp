#pragma once

// Where the tasks of coroutine nodes are when a liveness check fails. A task that never continues
// is either waiting at some line or has ended, so the report lists both. Tasks at the same line
// share an entry, across all nodes, and tasks that only run Piccolo's own code are left out.

#include <vector>

#include "piccolo/net_sim/world.hpp"
#include "run/program_output.hpp"

namespace piccolo::sim {

// The sections are not part of `Violation::detail`. `output` says which processes are existing
// programs, which have no tasks.
std::vector<Failure::Section> task_sections(const World& world, const ProgramOutput& output);

}  // namespace piccolo::sim
