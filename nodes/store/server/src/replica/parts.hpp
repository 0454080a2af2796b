#pragma once

// What `Replica` lends to the classes that it consists of. All of it outlives them.

#include "piccolo/consensus/detail/driver.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/node/store/store.hpp"
#include "replica/reply_budget.hpp"
#include "replica/sizes.hpp"

namespace piccolo::store {

// The state machine.
struct AppliedData {
  Keyspace keyspace;
  ReplyBudget replies = {};
};

struct ReplicaParts {
  Env& env;
  const NodeConfig& config;
  StoreObserver* observer;  // may be null
  consensus::Driver& driver;
  const Sizes& sizes;
  AppliedData& data;
};

}  // namespace piccolo::store
