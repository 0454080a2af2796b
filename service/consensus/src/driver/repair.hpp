#pragma once

#include "piccolo/consensus/detail/settings.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/raft/raft.hpp"

namespace piccolo::consensus {

// For a member that `is_repairing`. The leader treats it as one that has lost its files. When it is
// a voter again, this task removes the damaged files and ends.
Task<void> watch_repair(Env& env, ServerFiles* files, const raft::Raft* raft,
                        const Settings* settings);

}  // namespace piccolo::consensus
