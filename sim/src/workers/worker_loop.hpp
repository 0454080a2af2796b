#pragma once

// The main loop of a worker process: receives requests, runs them and sends the results.

#include <functional>

#include "workers/worker_messages.hpp"
#include "workers/worker_record.hpp"

namespace piccolo::sim {

// Executes a request. Must call `watch.begin()` before each run, and pass `watch` to it.
using RunWork = std::function<RunResult(const RunRequest& request, RunWatch& watch)>;

// Returns when the other end of the socket is closed.
void worker_loop(const RunWork& work, int socket, WorkerRecord& record, RunWatch& watch);

}  // namespace piccolo::sim
