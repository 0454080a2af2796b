#pragma once

// The system calls for sockets.

#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <cstddef>
#include <ctime>

#include "calls/call.hpp"

namespace piccolo::posix {

inline constexpr int socket_type_mask = 0xf;

inline constexpr std::array socket_families{NAME(AF_UNIX),    NAME(AF_INET),   NAME(AF_INET6),
                                            NAME(AF_NETLINK), NAME(AF_PACKET), NAME(AF_BLUETOOTH),
                                            NAME(AF_CAN),     NAME(AF_RDS),    NAME(AF_TIPC),
                                            NAME(AF_ALG),     NAME(AF_VSOCK),  NAME(AF_XDP)};
inline constexpr std::array socket_types{NAME_IN(socket_type_mask, SOCK_STREAM),
                                         NAME_IN(socket_type_mask, SOCK_DGRAM),
                                         NAME_IN(socket_type_mask, SOCK_RAW),
                                         NAME_IN(socket_type_mask, SOCK_SEQPACKET),
                                         NAME(SOCK_NONBLOCK),
                                         NAME(SOCK_CLOEXEC)};
inline constexpr std::array accept_flags{NAME(SOCK_NONBLOCK), NAME(SOCK_CLOEXEC)};
inline constexpr std::array shutdown_directions{NAME(SHUT_RD), NAME(SHUT_WR), NAME(SHUT_RDWR)};
inline constexpr std::array option_levels{NAME(SOL_SOCKET),  NAME(IPPROTO_IP),  NAME(IPPROTO_IPV6),
                                          NAME(IPPROTO_TCP), NAME(IPPROTO_UDP), NAME(SOL_NETLINK)};
// Linux ignores MSG_DONTROUTE and MSG_CONFIRM on one network, and MSG_ZEROCOPY without its option.
// MSG_EOR only affects how TCP cuts its segments.
inline constexpr std::array socket_message_flags{
    NAME(MSG_OOB),      NAME(MSG_PEEK),     NAME(MSG_DONTROUTE),   NAME(MSG_TRUNC),
    NAME(MSG_DONTWAIT), NAME(MSG_EOR),      NAME(MSG_WAITALL),     NAME(MSG_CONFIRM),
    NAME(MSG_ERRQUEUE), NAME(MSG_NOSIGNAL), NAME(MSG_MORE),        NAME(MSG_WAITFORONE),
    NAME(MSG_ZEROCOPY), NAME(MSG_FASTOPEN), NAME(MSG_CMSG_CLOEXEC)};

using SocketMessageFlags = Flags<socket_message_flags>;

// ---- connections.cpp ----
SysResult sys_socket(const Call& call, Symbol<socket_families> family, Flags<socket_types> type,
                     int protocol);
SysResult sys_socketpair(const Call& call, Symbol<socket_families> family, Flags<socket_types> type,
                         int protocol, GuestPtr<std::array<int, 2>> ends);
SysResult sys_bind(const Call& call, Fd fd, GuestPtr<const sockaddr> address, int size);
SysResult sys_connect(const Call& call, Fd fd, GuestPtr<const sockaddr> address, int size);
SysResult sys_listen(const Call& call, Fd fd, int backlog);
SysResult sys_accept(const Call& call, Fd fd, GuestPtr<sockaddr> peer, GuestPtr<int> size);
SysResult sys_accept4(const Call& call, Fd fd, GuestPtr<sockaddr> peer, GuestPtr<int> size,
                      Flags<accept_flags> flags);
SysResult sys_shutdown(const Call& call, Fd fd, Symbol<shutdown_directions> how);
SysResult sys_getsockname(const Call& call, Fd fd, GuestPtr<sockaddr> address, GuestPtr<int> size);
SysResult sys_getpeername(const Call& call, Fd fd, GuestPtr<sockaddr> address, GuestPtr<int> size);

// ---- options.cpp ----
SysResult sys_setsockopt(const Call& call, Fd fd, Symbol<option_levels> level, int name,
                         GuestPtr<const std::byte> value, int size);
SysResult sys_getsockopt(const Call& call, Fd fd, Symbol<option_levels> level, int name,
                         GuestPtr<int> value, GuestPtr<int> size);

// ---- messages.cpp ----
SysResult sys_sendto(const Call& call, Fd fd, GuestPtr<const std::byte> data, std::size_t size,
                     SocketMessageFlags flags, GuestPtr<const sockaddr> to, int address_size);
SysResult sys_recvfrom(const Call& call, Fd fd, GuestPtr<std::byte> into, std::size_t size,
                       SocketMessageFlags flags, GuestPtr<sockaddr> from,
                       GuestPtr<int> address_size);
SysResult sys_sendmsg(const Call& call, Fd fd, GuestPtr<const msghdr> message,
                      SocketMessageFlags flags);
SysResult sys_recvmsg(const Call& call, Fd fd, GuestPtr<msghdr> message, SocketMessageFlags flags);
SysResult sys_sendmmsg(const Call& call, Fd fd, GuestPtr<mmsghdr> messages, unsigned count,
                       SocketMessageFlags flags);
SysResult sys_recvmmsg(const Call& call, Fd fd, GuestPtr<mmsghdr> messages, unsigned count,
                       SocketMessageFlags flags, GuestPtr<timespec> timeout);

}  // namespace piccolo::posix
