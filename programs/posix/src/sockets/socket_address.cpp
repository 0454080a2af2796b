#include "sockets/socket_address.hpp"

#include <netinet/in.h>

#include <algorithm>

namespace piccolo::posix {
namespace {

std::array<std::uint8_t, 16> mapped(const IpAddress& address) {
  if (!address.is_v4()) return address.bytes();
  std::array<std::uint8_t, 16> bytes{};
  bytes[10] = bytes[11] = 0xff;
  std::copy_n(address.bytes().begin(), 4, bytes.begin() + 12);
  return bytes;
}

}  // namespace

IpAddress address_from(const in_addr& address) noexcept {
  std::array<std::uint8_t, 4> bytes{};
  std::memcpy(bytes.data(), &address, bytes.size());
  return IpAddress::v4_bytes(bytes);
}

IpAddress address_from(const in6_addr& address) noexcept {
  std::array<std::uint8_t, 16> bytes{};
  std::memcpy(bytes.data(), &address, bytes.size());
  return IpAddress::v6_bytes(bytes).canonical();
}

std::optional<Endpoint> endpoint_from(const SocketAddress& address, int family) noexcept {
  if (family == AF_INET) {
    const auto v4 = address.as<sockaddr_in>();
    if (!v4) return std::nullopt;
    return Endpoint(address_from(v4->sin_addr), ntohs(v4->sin_port));
  }
  // RFC 2133 had no scope.
  constexpr std::size_t shortest = offsetof(sockaddr_in6, sin6_scope_id);
  if (address.bytes().size() < shortest) return std::nullopt;
  sockaddr_in6 v6{};
  std::memcpy(&v6, address.bytes().data(), shortest);
  return Endpoint(address_from(v6.sin6_addr), ntohs(v6.sin6_port));
}

SocketAddress address_for(const Endpoint& endpoint, int family) {
  if (family == AF_INET) {
    sockaddr_in v4{};
    v4.sin_family = AF_INET;
    v4.sin_port = htons(endpoint.port);
    std::memcpy(&v4.sin_addr, endpoint.address.bytes().data(), sizeof v4.sin_addr);
    return SocketAddress::of(v4);
  }
  sockaddr_in6 v6{};
  v6.sin6_family = AF_INET6;
  v6.sin6_port = htons(endpoint.port);
  const std::array<std::uint8_t, 16> bytes = mapped(endpoint.address);
  std::memcpy(&v6.sin6_addr, bytes.data(), bytes.size());
  return SocketAddress::of(v6);
}

}  // namespace piccolo::posix
