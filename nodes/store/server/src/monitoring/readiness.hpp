#pragma once

// Finds out whether a write through this node succeeds, by making one, and whether the node
// has applied it.

#include <functional>
#include <optional>
#include <string>

#include "monitoring/node_status.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/store/database.hpp"

namespace piccolo::store {

class Readiness {
 public:
  Readiness(Env& env, Database& database, std::function<NodeStatus()> status);

  // Empty if the write succeeded, and otherwise its error. Can take as long as a write. Anybody may
  // ask, so callers share a write: there are at most ten in a second.
  Task<std::string> check();

 private:
  Task<std::string> check_applied();

  Env& env_;
  Database& database_;
  const std::function<NodeStatus()> status_;
  const std::string request_;
  std::optional<TimePoint> next_write_;
  TimePoint answered_at_;
  std::string problem_;  // of the write that was answered last
};

}  // namespace piccolo::store
