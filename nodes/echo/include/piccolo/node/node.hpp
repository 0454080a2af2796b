#pragma once

// The node: accepts connections, echoes all data that it receives, and keeps a connection to every
// other configured node. It uses nothing but `Env`.

#include <functional>
#include <vector>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/config.hpp"

namespace piccolo {

// Binds `bind_host:bind_port`, or the next higher port that is free. Then accepts connections and
// connects to its peers until canceled. Fails if it cannot bind. `bound` (may be empty) is called
// with the bound endpoint.
Task<Result<void>> run_node(Env& env, NodeConfig config,
                            std::function<void(const Endpoint&)> bound);
Task<Result<void>> run_node(Env& env, NodeConfig config);

// Only accepts connections, on a listener that is already bound. For additional threads that share
// the port. Ends when canceled.
Task<void> serve(Env& env, Listener listener, NodeConfig config);

}  // namespace piccolo
