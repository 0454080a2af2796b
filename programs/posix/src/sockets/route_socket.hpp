#pragma once

#include "files/file.hpp"
#include "piccolo/core/env.hpp"

namespace piccolo::posix {

// A socket of netlink(7) for NETLINK_ROUTE. `process` becomes its port.
FilePtr make_route_socket(Env& env, int process, int type, int status_flags);

}  // namespace piccolo::posix
