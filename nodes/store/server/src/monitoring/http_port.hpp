#pragma once

// HTTP for load balancers and monitoring, one request for each connection:
//
//   GET /livez    200 while the node runs
//   GET /readyz   200 if a write through this node has just succeeded and the node has applied it,
//                 and otherwise 503 and why
//   GET /metrics  for Prometheus

#include <functional>

#include "monitoring/node_status.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/store/database.hpp"

namespace piccolo::store {

// Ends when canceled. The database must outlive the task.
Task<void> serve_http(Env& env, Listener listener, Database& database,
                      std::function<NodeStatus()> status);

}  // namespace piccolo::store
