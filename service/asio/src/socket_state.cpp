#include "piccolo/asio/detail/socket_state.hpp"

#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

namespace piccolo::bridge::detail {

Endpoint as_v6(const Endpoint& endpoint) noexcept {
  if (!endpoint.address.is_v4()) return endpoint;
  std::array<std::uint8_t, 16> bytes{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
  std::copy_n(endpoint.address.bytes().begin(), 4, bytes.end() - 4);
  return {Address::v6_bytes(bytes), endpoint.port};
}

std::size_t write_address(const Endpoint& endpoint, void* to) noexcept {
  if (endpoint.address.is_v4()) {
    sockaddr_in v4{AF_INET, htons(endpoint.port), {}, {}};
    std::memcpy(&v4.sin_addr, endpoint.address.bytes().data(), sizeof v4.sin_addr);
    std::memcpy(to, &v4, sizeof v4);
    return sizeof v4;
  }
  const sockaddr_in6 v6{AF_INET6, htons(endpoint.port), 0,
                        std::bit_cast<in6_addr>(endpoint.address.bytes()), 0};
  std::memcpy(to, &v6, sizeof v6);
  return sizeof v6;
}

std::error_code SocketState::check_open() const noexcept {
  return is_open() ? std::error_code() : std::make_error_code(std::errc::bad_file_descriptor);
}

bool is_tcp_or_udp(int family, int type, int protocol) noexcept {
  const bool is_tcp = type == SOCK_STREAM && (protocol == 0 || protocol == IPPROTO_TCP);
  const bool is_udp = type == SOCK_DGRAM && (protocol == 0 || protocol == IPPROTO_UDP);
  return (family == AF_INET || family == AF_INET6) && (is_tcp || is_udp);
}

void SocketState::open(int of_family, int type, int protocol) {
  if (!is_tcp_or_udp(of_family, type, protocol)) {
    loop.refuse(of_family == AF_UNIX ? "open a Unix socket in a simulation"
                                     : "open this kind of socket in a simulation",
                "use TCP or UDP");
  }
  family = of_family;
  is_datagram = type == SOCK_DGRAM;
}

// An aborted connect would make a read fail.
void SocketState::cancel(std::errc why) noexcept {
  reading.cancel(why);
  writing.cancel(why);
}

void SocketState::close() noexcept {
  cancel();
  static_cast<SocketData&>(*this) = {};
}

void SocketState::adopt(Stream connected) noexcept {
  stream = std::move(connected);
  if (option(SOL_SOCKET, SO_KEEPALIVE) != 0) apply_keep_alive();
}

void SocketState::collect() noexcept {
  writing.advance();
  reading.advance();
}

void SocketState::release() noexcept {
  close();
  reading.release();
  writing.release();
}

Result<Endpoint> SocketState::parse(const void* address) const noexcept {
  if (!is_open()) return failure(check_open());
  sockaddr_in v4{};
  std::memcpy(&v4, address, sizeof v4);
  if (v4.sin_family == AF_INET && (family == AF_INET || is_datagram)) {
    return Endpoint(Address::v4_bytes(std::bit_cast<std::array<std::uint8_t, 4>>(v4.sin_addr)),
                    ntohs(v4.sin_port));
  }
  if (v4.sin_family == AF_INET) return failure(std::errc::invalid_argument);
  if (v4.sin_family != family) return failure(std::errc::address_family_not_supported);
  sockaddr_in6 v6{};
  std::memcpy(&v6, address, sizeof v6);
  return Endpoint(Address::v6_bytes(std::bit_cast<std::array<std::uint8_t, 16>>(v6.sin6_addr)),
                  ntohs(v6.sin6_port))
      .canonical();
}

Endpoint SocketState::in_family(const Endpoint& endpoint) const noexcept {
  return family == AF_INET6 ? as_v6(endpoint) : endpoint;
}

Endpoint SocketState::wildcard() const noexcept {
  return {Address::any(family == AF_INET6 ? Address::Family::v6 : Address::Family::v4), 0};
}

Result<Endpoint> SocketState::local_endpoint() const noexcept {
  if (!is_open()) return failure(check_open());
  if (stream.is_open()) return in_family(stream.local_endpoint());
  if (datagrams.is_open()) return in_family(datagrams.local_endpoint());
  return in_family(bound.value_or(wildcard()));
}

Result<Endpoint> SocketState::remote_endpoint() const noexcept {
  if (!is_open()) return failure(check_open());
  if (stream.is_open() && !stream.backend()->has_ended())
    return in_family(stream.remote_endpoint());
  if (const auto peer = datagrams.is_open() ? datagrams.remote_endpoint() : std::nullopt)
    return in_family(*peer);
  return failure(std::errc::not_connected);
}

// The `Env` does not know about sockets that are bound but not yet listening.
bool SocketState::is_bound_by_another(const Endpoint& local) const {
  const ListenOptions ours = listen_options();
  for (const IoObject* each = loop.first_object(); each != nullptr; each = each->next) {
    const auto* const other = dynamic_cast<const SocketState*>(each);
    if (other == nullptr || other->is_datagram || other->family != family || !other->bound)
      continue;
    const ListenOptions theirs = other->listen_options();
    const bool overlaps = other->bound->address == local.address ||
                          other->bound->address == wildcard().address ||
                          local.address == wildcard().address;
    if (other->bound->port == local.port && overlaps &&
        !(ours.reuse_address && theirs.reuse_address) && !(ours.share_port && theirs.share_port))
      return true;
  }
  return false;
}

std::error_code SocketState::bind(const Endpoint& local) {
  if (bound || stream.is_open()) return std::make_error_code(std::errc::invalid_argument);
  if (is_datagram) {
    Result<DatagramSocket> opened = loop.env.network.bind_datagram(local, datagram_options());
    if (!opened) return opened.error();
    datagrams = std::move(*opened);
    bound = datagrams.local_endpoint();
    reading.advance();
    return {};
  }
  if (is_bound_by_another(local)) return std::make_error_code(std::errc::address_in_use);
  // An `Env` cannot bind without listening, so this only tries the port. On a shared one, that
  // would take connections from the other listeners.
  if (listen_options().share_port && local.port != 0) {
    bound = local;
    return {};
  }
  const Result<Listener> trial = loop.env.network.listen(local, listen_options());
  if (!trial) return trial.error();
  bound = trial->local_endpoint();
  return {};
}

std::error_code SocketState::bind_implicitly() {
  return bound ? std::error_code() : bind(wildcard());
}

std::error_code SocketState::listen(int backlog) {
  if (!is_open() || listener.is_open()) return check_open();
  ListenOptions how = listen_options();
  how.backlog = backlog < 0 ? SOMAXCONN : backlog;
  Result<Listener> opened = loop.env.network.listen(bound.value_or(wildcard()), how);
  if (!opened) return opened.error();
  listener = std::move(*opened);
  bound = listener.local_endpoint();
  return {};
}

std::error_code SocketState::shutdown(int how) noexcept {
  if (!stream.is_open() || stream.backend()->has_ended()) {
    const Result<Endpoint> peer = remote_endpoint();
    return peer ? std::error_code() : peer.error();
  }
  const Result<void> done = how == SHUT_RD ? Result<void>() : stream.shutdown_send();
  if (how != SHUT_RD) unacknowledged_when_full.reset();  // a write no longer waits, but fails
  has_shut_down_receive |= how != SHUT_WR;
  reading.advance();
  return done ? std::error_code() : done.error();
}

std::size_t SocketState::available() {
  const ByteBuffer buffer(datagram_bytes_max_v6);
  Immediate<Receive> peek(*this);
  peek.mode = Receive::Mode::peek;
  peek.into = buffer.bytes();
  peek.start();
  peek.cancel();
  return ahead.bytes.size();
}

void SocketState::require_unbound() const {
  if (!is_datagram && bound)
    loop.refuse("choose the local address of a TCP connection", "connect without `bind`");
}

void SocketState::require_known(int flags) const {
  if ((flags & ~(MSG_PEEK | MSG_NOSIGNAL | MSG_MORE | MSG_EOR)) != 0)
    loop.refuse("transfer data with these flags", "use none but `message_peek`");
}

}  // namespace piccolo::bridge::detail
