#pragma once

// The names of sockets of the family AF_UNIX, in the file system and abstract ones: unix(7).

#include "calls/call.hpp"
#include "sockets/unix_socket.hpp"

namespace piccolo::posix {

SysResult bind_unix(const Call& call, UnixSocket& socket, const SocketAddress& address);

// With SO_PASSCRED, a socket gets a name before it connects or sends a datagram.
void name_if_needed(const Call& call, UnixSocket& socket);

// The socket that `asking` wants to connect or send to.
OrErrno<std::shared_ptr<UnixSocket>> find_unix(const Call& call, UnixSocket& asking,
                                               const SocketAddress& address);

}  // namespace piccolo::posix
