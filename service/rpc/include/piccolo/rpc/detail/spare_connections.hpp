#pragma once

// Lets a server that has all the clients it can take still tell others so, and serve its operator.

#include <cstddef>

#include "piccolo/rpc/server.hpp"

namespace piccolo::rpc::detail {

// Call it before `run`. Connections beyond `regular_max` are spare ones. If there are more than
// `spare_max` of those, the oldest idle one is closed. `Options::connections_max` must leave room.
void keep_spare_connections(Server& server, std::size_t regular_max, std::size_t spare_max);
// Whether the caller has a regular connection. A spare one becomes regular if there is room.
bool is_regular(Server& server, const Caller& caller);

}  // namespace piccolo::rpc::detail
