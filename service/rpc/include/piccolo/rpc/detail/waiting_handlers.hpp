#pragma once

#include <string_view>

#include "piccolo/rpc/server.hpp"

namespace piccolo::rpc::detail {

// The handler with this name spends its time waiting, and never blocks the event loop. So its
// requests need not queue just because the last one took long.
void treat_as_waiting(Server& server, std::string_view name);

// Requests with this name, which must have a handler, can wait for hours. So they start at once,
// and hold no other request back. The handler must limit their number and their size.
void treat_as_long_poll(Server& server, std::string_view name);

}  // namespace piccolo::rpc::detail
