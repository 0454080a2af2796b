#pragma once

// Everything that a node can use of its environment. The same node runs on the real network and in
// the simulator, and cannot tell which. The environment outlives all tasks.

#include <string>

#include "piccolo/core/clock.hpp"
#include "piccolo/core/executor.hpp"
#include "piccolo/core/failure_handler.hpp"
#include "piccolo/core/logger.hpp"
#include "piccolo/core/network.hpp"
#include "piccolo/core/probes.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/core/storage.hpp"

namespace piccolo::detail {
class Workers;
}

namespace piccolo {

// A node's only access to the outside world: its clock, network, files, random numbers and log.
struct Env {
  Executor& executor;
  Network& network;
  Storage& storage;
  Clock& clock;
  const Random& random;
  Logger& log;
  Probes probes{};
  // Handles exceptions in scopes whose children serve one connection or one peer each. Null in a
  // simulation: there, an exception ends the program, so that the bug is found.
  FailureHandler* failures = nullptr;
  piccolo::detail::Workers* workers = nullptr;  // for `offload`
};

}  // namespace piccolo
