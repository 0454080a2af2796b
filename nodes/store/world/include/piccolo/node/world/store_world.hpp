#pragma once

// The world of the replicated store: nodes with files, and clients that speak RESP to them.

#include <functional>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/node/store/store.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::sim {

// Runs a node, as `store::run_store` does.
using StoreProgram =
    std::function<Task<Result<void>>(Env& env, NodeConfig config, store::StoreObserver* observer)>;

// The world `store` (docs/internals/store.md). Its parameters are `nodes`, 1 to 9; `clients`,
// 1 to 16; `administrators`, 0 or 1; `audits`, 0 or 1: whether copies of the disks are checked; and
// `tls`, 0 or 1.
WorldDescription store_world();
// The same with another program on the nodes, for tests. The program need only report its leaders
// and what it applies, so the clients judge it by their replies alone.
WorldDescription store_world_of(StoreProgram program);

}  // namespace piccolo::sim
