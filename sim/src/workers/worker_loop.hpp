#pragma once

// The main loop of a worker process: receives requests, runs them and sends the replies.

#include <cstdint>

#include "workers/perform.hpp"

namespace piccolo::sim {

struct CheckpointLimits {
  std::uint64_t bytes = 0;   // of a worker with all its checkpoints; 0 for none
  std::uint64_t events = 0;  // that a checkpoint must save
};

// Returns when the other end of the socket is closed.
void worker_loop(const RunSubject& subject, const CheckpointLimits& limits, int socket,
                 WorkerRecord& record, RunWatch& watch);

}  // namespace piccolo::sim
