#pragma once

// serve_connections(env, local, serve): listens, and runs `serve(stream)` as a task of its own for
// each connection.
//
// It logs errors of `listen` and `accept`, and tries again. While `connections_max` connections are
// open, or the process is short of descriptors, it closes new ones, so `serve` needs a timeout for
// peers that are silent. For real, an exception only ends its connection; in a simulation, it fails
// the run. A stream that its task closes or destroys is closed gracefully (close_gracefully.hpp).
//
// When it is canceled, it closes the port, cancels the tasks, and waits for them. If the node is
// stopping, as after SIGTERM, it drains first: the tasks get half a second to finish their
// requests. A task is idle if it waits in a read and has read nothing since its last write; that
// read fails with `operation_canceled` at once. serve_options.hpp has more choices.

#include <cstddef>
#include <functional>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

// Listens on a port, runs a task for each connection, and drains them when the node stops.
Task<void> serve_connections(Env& env, Endpoint local, std::function<Task<void>(Stream)> serve,
                             std::size_t connections_max = 1024);
// The same for a port that is open already.
Task<void> serve_connections(Env& env, Listener listener, std::function<Task<void>(Stream)> serve,
                             std::size_t connections_max = 1024);

}  // namespace piccolo
