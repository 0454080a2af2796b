// The options of a socket. Those that only tune its speed are stored, and have no effect.

#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cstring>

#include "piccolo/asio/detail/socket_state.hpp"

namespace piccolo::bridge::detail {
namespace {

struct KnownOption {
  int level = 0;
  int name = 0;
  int initial = 0;
  int least = INT_MIN;
  int most = INT_MAX;
};

constexpr int asio_level = static_cast<int>(0xa510'0000);

constexpr auto known_options = std::to_array<KnownOption>({
    {SOL_SOCKET, SO_REUSEADDR},
    {SOL_SOCKET, SO_REUSEPORT},
    {IPPROTO_IPV6, IPV6_V6ONLY},
    {SOL_SOCKET, SO_KEEPALIVE},
    {IPPROTO_TCP, TCP_KEEPIDLE, 7200, 1, 32'767},
    {IPPROTO_TCP, TCP_KEEPINTVL, 75, 1, 32'767},
    {IPPROTO_TCP, TCP_KEEPCNT, 9, 1, 127},
    {SOL_SOCKET, SO_RCVBUF, 65'536},
    {SOL_SOCKET, SO_SNDBUF, 8192},
    {SOL_SOCKET, SO_LINGER},
    {SOL_SOCKET, SO_BROADCAST},
    {SOL_SOCKET, SO_ERROR},
    {IPPROTO_TCP, TCP_NODELAY},
    {IPPROTO_TCP, TCP_QUICKACK, 1},
    {IPPROTO_TCP, TCP_CORK},
    {IPPROTO_TCP, TCP_FASTOPEN},
    {IPPROTO_TCP, TCP_DEFER_ACCEPT},
    {SOL_SOCKET, SO_PRIORITY},
    {SOL_SOCKET, SO_RCVTIMEO},  // these two only affect calls that block
    {SOL_SOCKET, SO_SNDTIMEO},
    {IPPROTO_IP, IP_TOS},
    {IPPROTO_IPV6, IPV6_TCLASS},
    {asio_level, 1},  // `enable_connection_aborted`
});

const KnownOption* find_option(int level, int name) noexcept {
  for (const KnownOption& each : known_options) {
    if (each.level == level && each.name == name) return &each;
  }
  return nullptr;
}

const KnownOption& required_option(Loop& loop, int level, int name) {
  if (const KnownOption* const known = find_option(level, name)) return *known;
  loop.refuse(fmt::format("use the socket option {} of level {}", name, level), "leave it out");
}

}  // namespace

int SocketState::option(int level, int name) const noexcept {
  if (const auto set = options.find({level, name}); set != options.end()) return set->second[0];
  const KnownOption* const known = find_option(level, name);
  return known != nullptr ? known->initial : 0;
}

std::error_code SocketState::set_option(int level, int name, std::span<const std::byte> value) {
  if (!is_open()) return check_open();
  const KnownOption& known = required_option(loop, level, name);
  if ((level == IPPROTO_IPV6 && family != AF_INET6) || (level == IPPROTO_TCP && is_datagram))
    return std::make_error_code(std::errc::no_protocol_option);
  std::vector<int> words(4);
  std::memcpy(words.data(), value.data(), std::min(value.size(), words.size() * sizeof(int)));
  if (words[0] < known.least || words[0] > known.most)
    return std::make_error_code(std::errc::invalid_argument);
  if (level == SOL_SOCKET && words[0] != 0) {
    if (name == SO_BROADCAST) loop.refuse("broadcast", "send to each peer");
    if (name == SO_LINGER && words[1] == 0)
      loop.refuse("reset a connection with `linger(true, 0)`", "close it without that option");
  }
  options[{level, name}] = std::move(words);
  if (stream.is_open() && options.contains({SOL_SOCKET, SO_KEEPALIVE})) apply_keep_alive();
  return {};
}

std::error_code SocketState::get_option(int level, int name, std::span<std::byte> value) const {
  if (!is_open()) return check_open();
  const auto set = options.find({level, name});
  const std::vector<int> words =
      set != options.end() ? set->second
                           : std::vector{required_option(loop, level, name).initial, 0, 0, 0};
  std::memcpy(value.data(), words.data(), std::min(value.size(), words.size() * sizeof(int)));
  return {};
}

ListenOptions SocketState::listen_options() const noexcept {
  ListenOptions how;
  how.reuse_address = option(SOL_SOCKET, SO_REUSEADDR) != 0;
  how.ipv6_only = option(IPPROTO_IPV6, IPV6_V6ONLY) != 0;
  how.share_port = option(SOL_SOCKET, SO_REUSEPORT) != 0;
  return how;
}

DatagramOptions SocketState::datagram_options() const noexcept {
  DatagramOptions how;
  if (options.contains({SOL_SOCKET, SO_RCVBUF}))
    how.receive_buffer_bytes = 2 * static_cast<std::uint32_t>(option(SOL_SOCKET, SO_RCVBUF));
  how.ipv6_only = option(IPPROTO_IPV6, IPV6_V6ONLY) != 0;
  how.share_port = option(SOL_SOCKET, SO_REUSEPORT) != 0;
  return how;
}

// It cannot fail, because `set_option` has checked the limits.
void SocketState::apply_keep_alive() noexcept {
  static_cast<void>(
      stream.set_keep_alive({option(SOL_SOCKET, SO_KEEPALIVE) != 0,
                             std::chrono::seconds(option(IPPROTO_TCP, TCP_KEEPIDLE)),
                             std::chrono::seconds(option(IPPROTO_TCP, TCP_KEEPINTVL)),
                             static_cast<std::uint32_t>(option(IPPROTO_TCP, TCP_KEEPCNT))}));
}

}  // namespace piccolo::bridge::detail
