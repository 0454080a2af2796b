#pragma once

// What `Driver` lends to the classes that it consists of. All of it outlives them.

#include <cstdint>
#include <string_view>

#include "piccolo/consensus/detail/links.hpp"
#include "piccolo/consensus/detail/machine.hpp"
#include "piccolo/consensus/detail/settings.hpp"
#include "piccolo/consensus/detail/sizes.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/node/raft/raft.hpp"

namespace piccolo::consensus {

// Members ask each other these questions with `Links::forward`. The answer is a number, as in
// ":17\r\n". Both are in Redis's protocol, because the store's members have always used it.
// The monotonic clock of the other member, in nanoseconds.
inline constexpr std::string_view clock_request = "*1\r\n$6\r\n_CLOCK\r\n";
// Its `Hello::fresh`.
inline constexpr std::string_view empty_request = "*1\r\n$6\r\n_EMPTY\r\n";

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

// How far the state machine has got.
struct Progress {
  raft::Index applied = 0;  // the state is the result of the entries up to here
  bool is_loading = false;  // the state comes from the snapshot on disk, and is not complete yet
  std::uint64_t replay_work = 0;  // of the entries after the last snapshot
};

struct Parts {
  Env& env;
  const Settings& settings;
  MemberObserver* observer;  // may be null
  ServerFiles& files;
  const raft::Raft& raft;
  Links& links;
  Steps& steps;
  const Sizes& sizes;
  Machine& machine;
  Progress& progress;
};

}  // namespace piccolo::consensus
