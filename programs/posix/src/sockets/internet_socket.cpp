#include "sockets/internet_socket.hpp"

#include <utility>

namespace piccolo::posix {

bool is_multicast(const IpAddress& address) noexcept {
  const unsigned first = address.bytes()[0];
  return address.is_v4() ? (first & 0xf0U) == 0xe0 : first == 0xff;
}

bool is_broadcast(const IpAddress& address) noexcept {
  return address == IpAddress::v4(255, 255, 255, 255) ||
         address == IpAddress::v4(10, 0, 255, 255) || address == IpAddress::v4(127, 255, 255, 255);
}

InternetSocket::InternetSocket(Env& env, int of_family, int of_type, int status_flags)
    : Socket(env, of_family, of_type, status_flags),
      env_(env),
      requested_(IpAddress::any(family == AF_INET ? IpAddress::Family::v4 : IpAddress::Family::v6),
                 0) {}

// The checks of inet_bind() and inet6_bind(), in their order.
std::int64_t InternetSocket::bind(const SocketAddress& local) {
  const std::optional<Endpoint> wanted = endpoint_from(local, family);
  if (!wanted) return -EINVAL;
  const IpAddress& address = wanted->address;
  const bool is_old_wildcard =
      family == AF_INET && local.family() == AF_UNSPEC && address.is_unspecified();
  if (local.family() != family && !is_old_wildcard) return -EAFNOSUPPORT;
  if (family == AF_INET6) {
    if (type == SOCK_STREAM && !address.is_v4() && is_multicast(address)) return -EINVAL;
    if (has_port() || (options.ipv6_only != 0 && address.is_v4())) return -EINVAL;
  }
  BindSettings settings = bind_settings();
  settings.any_address = options.free_bind != 0 || is_multicast(address) || is_broadcast(address);
  if (!settings.any_address && !is_local(address)) return -EADDRNOTAVAIL;
  if (has_port()) return -EINVAL;
  if (wanted->port != 0 || options.binds_no_port == 0) {
    if (const std::int64_t error = bind_to(*wanted, settings); error < 0) return error;
  }
  requested_ = *wanted;
  return 0;
}

SocketAddress InternetSocket::remote() const {
  const std::optional<Endpoint> peer = remote_endpoint();
  return peer && peer->port != 0 ? address_for(*peer, family) : SocketAddress();
}

std::optional<std::uint32_t> InternetSocket::path_mtu() const {
  const std::optional<Endpoint> peer = remote_endpoint();
  if (!peer) return std::nullopt;
  const std::uint32_t mtu = sockets::path_mtu(env_.network, peer->address);
  return peer->address.is_v4() && mtu > 0xffff ? 0xffff : mtu;
}

PortSharing InternetSocket::sharing() const noexcept {
  return {options.reuse_address != 0, options.reuse_port != 0};
}

BindSettings InternetSocket::bind_settings() const noexcept {
  return {sharing(), options.ipv6_only != 0, true};
}

void InternetSocket::note_shutdown(int how) noexcept {
  if (how != SHUT_WR) receives_no_more_ = true;
  if (how != SHUT_RD) sends_no_more_ = true;
}

std::optional<sockets::LoopbackScope> InternetSocket::loopback_if(bool is_needed) const {
  if (!is_needed) return std::nullopt;
  return std::optional<sockets::LoopbackScope>(std::in_place, env_.network);
}

bool InternetSocket::is_local(const IpAddress& address) const noexcept {
  return address.is_unspecified() || sockets::is_local(env_.network, address);
}

}  // namespace piccolo::posix
