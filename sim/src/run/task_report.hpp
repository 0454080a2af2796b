#pragma once

// Where the tasks of coroutine nodes are when a liveness check fails. A task that never continues
// is either waiting at some line or has ended, so the report lists both. Tasks at the same line
// share an entry, across all nodes, and tasks that only run Piccolo's own code are left out.

#include <span>
#include <vector>

#include "piccolo/net_sim/world.hpp"
#include "run/failure.hpp"

namespace piccolo::sim {

// `processes` are the nodes and clients that run coroutines. The sections are not part of
// `Violation::detail`.
std::vector<Failure::Section> task_sections(const World& world,
                                            std::span<const ProcessId> processes);

}  // namespace piccolo::sim
