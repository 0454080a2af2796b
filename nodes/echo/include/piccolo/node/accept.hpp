#pragma once

// Accepts connections until canceled. Each has a task of its own.

#include <cstdint>
#include <functional>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/connection_table.hpp"

namespace piccolo {

// At most `connections_max` connections are open at a time. For a new one, another is closed, which
// `connections` selects. Only those can be closed that `serve` has added to it. `pause` (may be
// empty) is called after each new connection, and returns how long to wait before the next.
Task<void> accept_forever(Env& env, Listener listener, std::uint32_t connections_max,
                          ConnectionTable& connections, std::function<Task<void>(Stream)> serve,
                          std::function<Duration()> pause = nullptr);

}  // namespace piccolo
