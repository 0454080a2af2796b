#pragma once

// The sockets and addresses that system calls are given.

#include <sys/socket.h>

#include "calls/call.hpp"
#include "sockets/socket.hpp"

namespace piccolo::posix {

// Fails with -EBADF or -ENOTSOCK.
OrErrno<Socket*> find_open_socket(const Call& call, Fd fd);

// Reports what the socket has refused, and returns `result`.
SysResult with_refusal(const Call& call, Socket& socket, SysResult result);

// The process connects or sends to this address. Sets `Process::has_sent_request`.
void note_destination(const Call& call, const SocketAddress& remote);

OrErrno<SocketAddress> read_socket_address(const Call& call, GuestPtr<const sockaddr> from,
                                           int size);
// As the kernel: cuts the address off, and says how long it would be.
SysResult write_socket_address(const Call& call, const SocketAddress& address,
                               GuestPtr<sockaddr> to, GuestPtr<int> size);

// Of the process that makes the call.
ucred credentials_of(const Call& call) noexcept;

}  // namespace piccolo::posix
