#pragma once

#include <string_view>

#include "piccolo/rpc/server.hpp"

namespace piccolo::rpc::detail {

// Requests with this name, which must have a handler, mostly wait. So they start at once, and hold
// no other request back. The handler must limit their number and their size.
void treat_as_long_poll(Server& server, std::string_view name);

}  // namespace piccolo::rpc::detail
