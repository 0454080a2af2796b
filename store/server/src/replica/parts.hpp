#pragma once

// What `Replica` lends to the classes that it consists of. All of it outlives them.

#include "piccolo/core/env.hpp"
#include "piccolo/core/result.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/node/raft/raft.hpp"
#include "piccolo/node/store/links.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "piccolo/node/store/store.hpp"

namespace piccolo::store {

// The task that steps the consensus core. Nothing else changes the core.
class Steps {
 public:
  // The core gets the event after those that wait. False if too many do.
  virtual bool post(raft::Event event) = 0;
  // After the events that wait, and without waiting for the election timeout.
  virtual void begin_election() = 0;
  // An error ends the node.
  virtual void check(const Result<void>& done) = 0;

 protected:
  ~Steps() = default;
};

struct ReplicaParts {
  Env& env;
  const NodeConfig& config;
  StoreObserver* observer;  // may be null
  ServerFiles& files;
  const raft::Raft& raft;
  Links& links;
  Steps& steps;
};

}  // namespace piccolo::store
