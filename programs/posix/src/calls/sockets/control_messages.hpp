#pragma once

// The ancillary data of sendmsg(2) and recvmsg(2): cmsg(3).

#include <sys/socket.h>

#include "calls/call.hpp"
#include "sockets/socket.hpp"

namespace piccolo::posix {

// 0, or a negative error number.
SysResult read_control(const Call& call, const Socket& socket, const msghdr& header, Message& into);

// Writes as much as fits. Sets `msg_controllen`, and adds MSG_CTRUNC to `msg_flags` if needed.
SysResult write_control(const Call& call, const Socket& socket, const Message& from, int how,
                        msghdr& header);

}  // namespace piccolo::posix
