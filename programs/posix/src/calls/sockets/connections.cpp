// Makes and connects sockets.

#include <fmt/format.h>
#include <linux/netlink.h>

#include <cerrno>
#include <utility>

#include "calls/io/open_files.hpp"
#include "calls/io/waiting.hpp"
#include "calls/sockets/socket_arguments.hpp"
#include "calls/sockets/sockets.hpp"
#include "calls/sockets/unix_names.hpp"
#include "process/process_tree.hpp"
#include "sockets/route_socket.hpp"
#include "sockets/tcp_socket.hpp"
#include "sockets/udp_socket.hpp"

namespace piccolo::posix {
namespace {

// The arguments of socket(2).
struct SocketKind {
  int family = 0;
  int type = 0;
  int protocol = 0;
  int status_flags = 0;
};

// __sock_create()
OrErrno<SocketKind> kind_of(const Call& call, Symbol<socket_families> family,
                            Flags<socket_types> flags, int protocol) {
  constexpr int families = 46;  // NPROTO
  const int type = flags.value & socket_type_mask;
  if (flags.unknown() != 0) return std::unexpected(-EINVAL);
  if (family.value <= AF_UNSPEC || family.value >= families) return std::unexpected(-EAFNOSUPPORT);
  if (type > SOCK_PACKET) return std::unexpected(-EINVAL);
  switch (family.value) {
    case AF_UNIX:
      if (protocol != 0 && protocol != PF_UNIX) return std::unexpected(-EPROTONOSUPPORT);
      if (type != SOCK_STREAM && type != SOCK_DGRAM && type != SOCK_RAW && type != SOCK_SEQPACKET)
        return std::unexpected(-ESOCKTNOSUPPORT);
      break;
    case AF_INET:
    case AF_INET6:
    case AF_NETLINK:
      break;
    case AF_PACKET:
      return std::unexpected(-EPERM);
    default:
      const std::string_view name = family.name();
      return std::unexpected(call.refuse(
          EAFNOSUPPORT, name.empty() ? fmt::format("family {}", family.value) : std::string(name)));
  }
  const bool is_raw_unix = family.value == AF_UNIX && type == SOCK_RAW;
  return SocketKind{family.value, is_raw_unix ? int{SOCK_DGRAM} : type, protocol,
                    flags.has(SOCK_NONBLOCK) ? O_NONBLOCK : 0};
}

// inet_create()
SysResult check_internet_protocol(const Call& call, const SocketKind& kind) {
  const int ping = kind.family == AF_INET ? int{IPPROTO_ICMP} : int{IPPROTO_ICMPV6};
  if (kind.protocol < 0 || kind.protocol >= IPPROTO_MAX) return -EINVAL;
  if (kind.type == SOCK_PACKET && kind.family == AF_INET) return -EPERM;
  if (kind.type == SOCK_RAW && kind.protocol != 0 && call.process.credentials().can(CAP_NET_RAW))
    return call.refuse(EPERM, "SOCK_RAW");
  if (kind.type == SOCK_RAW) return kind.protocol == 0 ? -EPROTONOSUPPORT : -EPERM;
  if (kind.protocol == IPPROTO_SCTP) return call.refuse(EPROTONOSUPPORT, "IPPROTO_SCTP");
  if (kind.type != SOCK_STREAM && kind.type != SOCK_DGRAM) return -ESOCKTNOSUPPORT;
  if (kind.type == SOCK_DGRAM && kind.protocol == ping) return -EACCES;  // ping_group_range
  if (kind.type == SOCK_DGRAM && kind.protocol == IPPROTO_UDPLITE)
    return call.refuse(EPROTONOSUPPORT, "IPPROTO_UDPLITE");
  if (kind.type == SOCK_STREAM && kind.protocol == IPPROTO_MPTCP)
    return call.refuse(EPROTONOSUPPORT, "IPPROTO_MPTCP");
  const int only = kind.type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  return kind.protocol == 0 || kind.protocol == only ? 0 : -EPROTONOSUPPORT;
}

SysResult check_netlink_protocol(const Call& call, const SocketKind& kind) {
  if (kind.type != SOCK_RAW && kind.type != SOCK_DGRAM) return -ESOCKTNOSUPPORT;
  if (kind.protocol == NETLINK_ROUTE) return 0;
  if (kind.protocol < 0 || kind.protocol >= MAX_LINKS) return -EPROTONOSUPPORT;
  // The error of a boot with audit=0, which sshd and PAM expect.
  if (kind.protocol == NETLINK_AUDIT) return call.refuse(EPROTONOSUPPORT, "NETLINK_AUDIT");
  return call.refuse(EPROTONOSUPPORT, fmt::format("AF_NETLINK, protocol {}", kind.protocol));
}

OrErrno<FilePtr> make_socket(const Call& call, const SocketKind& kind) {
  Process& process = call.process;
  if (kind.family == AF_UNIX) {
    return std::make_shared<UnixSocket>(process.env, kind.type, kind.status_flags,
                                        credentials_of(call));
  }
  const auto check = kind.family == AF_NETLINK ? &check_netlink_protocol : &check_internet_protocol;
  if (const SysResult error = check(call, kind); error < 0) return std::unexpected(error);
  if (kind.family == AF_NETLINK)
    return make_route_socket(process.env, process.id, kind.type, kind.status_flags);
  if (kind.type == SOCK_DGRAM)
    return make_udp_socket(process.env, process.background(), kind.family, kind.status_flags);
  auto socket = std::make_shared<TcpSocket>(process.env, kind.family, kind.status_flags);
  socket->forwarded_port = process.tree.settings.forwarded_port;
  return socket;
}

SysResult connect_unix(const Call& call, UnixSocket& socket, const SocketAddress& remote) {
  const auto other = find_unix(call, socket, remote);
  if (!other) return other.error();
  const SysResult result = socket.connect_to(**other, credentials_of(call));
  if (result != -EAGAIN || !is_blocking(socket)) return result;
  return wait_for_file(call, **other, socket.write_patience);
}

}  // namespace

SysResult sys_socket(const Call& call, Symbol<socket_families> family, Flags<socket_types> type,
                     int protocol) {
  const OrErrno<SocketKind> kind = kind_of(call, family, type, protocol);
  if (!kind) return kind.error();
  OrErrno<FilePtr> socket = make_socket(call, *kind);
  if (!socket) return socket.error();
  return call.process.files.add(std::move(*socket), type.has(SOCK_CLOEXEC));
}

SysResult sys_socketpair(const Call& call, Symbol<socket_families> family, Flags<socket_types> type,
                         int protocol, GuestPtr<std::array<int, 2>> ends) {
  const OrErrno<SocketKind> kind = kind_of(call, family, type, protocol);
  if (!kind) return kind.error();
  if (kind->family != AF_UNIX) {
    const OrErrno<FilePtr> single = make_socket(call, *kind);
    return single ? -EOPNOTSUPP : single.error();
  }
  return call.put_pair(
      ends,
      UnixSocket::make_pair(call.process.env, kind->type, kind->status_flags, credentials_of(call)),
      type.has(SOCK_CLOEXEC));
}

SysResult sys_bind(const Call& call, Fd fd, GuestPtr<const sockaddr> address, int size) {
  const OrErrno<Socket*> socket = find_open_socket(call, fd);
  if (!socket) return socket.error();
  const OrErrno<SocketAddress> local = read_socket_address(call, address, size);
  if (!local) return local.error();
  if ((*socket)->family != AF_UNIX) return (*socket)->bind(*local);
  return bind_unix(call, static_cast<UnixSocket&>(**socket), *local);
}

SysResult sys_connect(const Call& call, Fd fd, GuestPtr<const sockaddr> address, int size) {
  const OrErrno<Socket*> found = find_open_socket(call, fd);
  if (found == std::unexpected(-EBADF)) return -EBADF;
  const OrErrno<SocketAddress> remote = read_socket_address(call, address, size);
  if (!remote) return remote.error();
  if (!found) return found.error();
  Socket& socket = **found;
  if (!remote->as<sa_family_t>()) return -EINVAL;
  if (remote->family() == AF_UNSPEC) return socket.disconnect();
  if (socket.family == AF_UNIX)
    return connect_unix(call, static_cast<UnixSocket&>(socket), *remote);
  note_destination(call, *remote);
  const SysResult result = with_refusal(call, socket, socket.connect(*remote));
  if ((result != -EINPROGRESS && result != -EALREADY) || !is_blocking(socket)) return result;
  // The loopback has answered already.
  if (socket.ready() != 0) return socket.connect(*remote);
  const SysResult waited = wait_for_file(call, socket, socket.write_patience);
  return waited == call_waits ? call_waits : -EINPROGRESS;
}

SysResult sys_listen(const Call& call, Fd fd, int backlog) {
  const OrErrno<Socket*> socket = find_open_socket(call, fd);
  if (!socket) return socket.error();
  if ((*socket)->family != AF_UNIX) return (*socket)->listen(backlog);
  return static_cast<UnixSocket&>(**socket).listen_as(backlog, credentials_of(call));
}

SysResult sys_accept(const Call& call, Fd fd, GuestPtr<sockaddr> peer, GuestPtr<int> size) {
  return sys_accept4(call, fd, peer, size, {});
}

SysResult sys_accept4(const Call& call, Fd fd, GuestPtr<sockaddr> peer, GuestPtr<int> size,
                      Flags<accept_flags> flags) {
  const OrErrno<Socket*> found = find_open_socket(call, fd);
  if (found == std::unexpected(-EBADF)) return -EBADF;
  if (flags.unknown() != 0) return -EINVAL;
  if (call.process.files.is_full()) return -EMFILE;  // the connection keeps waiting
  if (!found) return found.error();
  Socket& listener = **found;
  OrErrno<std::shared_ptr<Socket>> accepted = listener.accept();
  if (accepted == std::unexpected(-EAGAIN) && is_blocking(listener))
    return wait_for_file(call, listener, listener.read_patience);
  if (!accepted) return accepted.error();
  if (flags.has(SOCK_NONBLOCK)) (*accepted)->flags |= O_NONBLOCK;
  if (peer) {
    const SysResult error = write_socket_address(call, (*accepted)->first_remote(), peer, size);
    if (error < 0) return error;
  }
  return call.process.files.add(std::move(*accepted), flags.has(SOCK_CLOEXEC));
}

SysResult sys_shutdown(const Call& call, Fd fd, Symbol<shutdown_directions> how) {
  const OrErrno<Socket*> socket = find_open_socket(call, fd);
  return socket ? (*socket)->shutdown(how.value) : socket.error();
}

SysResult sys_getsockname(const Call& call, Fd fd, GuestPtr<sockaddr> address, GuestPtr<int> size) {
  const OrErrno<Socket*> socket = find_open_socket(call, fd);
  return socket ? write_socket_address(call, (*socket)->local(), address, size) : socket.error();
}

SysResult sys_getpeername(const Call& call, Fd fd, GuestPtr<sockaddr> address, GuestPtr<int> size) {
  const OrErrno<Socket*> socket = find_open_socket(call, fd);
  if (!socket) return socket.error();
  const SocketAddress remote = (*socket)->remote();
  return remote.empty() ? -ENOTCONN : write_socket_address(call, remote, address, size);
}

}  // namespace piccolo::posix
