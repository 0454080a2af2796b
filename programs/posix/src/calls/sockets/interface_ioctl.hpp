#pragma once

#include <optional>

#include "calls/call.hpp"
#include "files/ioctl.hpp"
#include "sockets/socket.hpp"

namespace piccolo::posix {

// The requests of ioctl(2) about network interfaces: netdevice(7). Empty if it is another one.
std::optional<SysResult> ask_interface(const Ioctl& ioctl, const Socket& socket);

}  // namespace piccolo::posix
