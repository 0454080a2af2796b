#pragma once

// What `Replica` lends to the classes that it consists of. All of it outlives them.

#include <string_view>

#include "piccolo/core/env.hpp"
#include "piccolo/core/result.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/node/raft/raft.hpp"
#include "piccolo/node/store/links.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "piccolo/node/store/store.hpp"
#include "replica/reply_budget.hpp"
#include "replica/sizes.hpp"

namespace piccolo::store {

// Asks a member for its monotonic clock, in nanoseconds.
inline constexpr std::string_view clock_request = "*1\r\n$6\r\n_CLOCK\r\n";

// The task that steps the consensus core. Nothing else changes the core.
class Steps {
 public:
  // The core gets the event after those that wait. False if too many do.
  virtual bool post(raft::Event event) = 0;
  // After the events that wait, and without waiting for the election timeout.
  virtual void begin_election() = 0;
  // The task runs until it ends, or the node does.
  virtual void spawn(Task<void> task) = 0;
  // An error ends the node.
  virtual void check(const Result<void>& done) = 0;

 protected:
  ~Steps() = default;
};

// The state machine.
struct AppliedData {
  Keyspace keyspace;
  raft::Index index = 0;    // it is the result of the entries up to here
  bool is_loading = false;  // it comes from the snapshot on disk, and is not complete yet
  ReplyBudget replies = {};
  std::uint64_t replay_work = 0;  // of the entries after the last snapshot
};

struct ReplicaParts {
  Env& env;
  const NodeConfig& config;
  StoreObserver* observer;  // may be null
  ServerFiles& files;
  const raft::Raft& raft;
  Links& links;
  Steps& steps;
  const Sizes& sizes;
  AppliedData& data;
};

}  // namespace piccolo::store
