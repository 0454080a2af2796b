#pragma once

// The accept loop of all servers of Piccolo.

#include <functional>
#include <string_view>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::detail {

// Gets each connection, and returns how long to wait before the next.
using Accepted = std::function<Duration(Stream)>;

// Logs errors as "`what` failed", and tries again. Closes the listener when it is canceled.
Task<void> accept_until_canceled(Env& env, Listener& listener, std::string_view what,
                                 const Accepted& accepted);

// Logs errors, and tries again. Fails only with `operation_canceled`.
Task<Result<Listener>> listen_until_canceled(Env& env, Endpoint local);

}  // namespace piccolo::detail
