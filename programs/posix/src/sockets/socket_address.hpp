#pragma once

// Socket addresses as programs pass them, and those of ip(7) and ipv6(7) as an `Endpoint`.

#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>

#include "piccolo/core/endpoint.hpp"

namespace piccolo::posix {

using IpAddress = piccolo::Address;

// A `sockaddr` of any family. Empty: none.
class SocketAddress {
 public:
  SocketAddress() noexcept = default;
  // At most as many bytes as sockaddr_storage has.
  explicit SocketAddress(std::span<const std::byte> bytes) noexcept : size_(bytes.size()) {
    std::memcpy(bytes_.data(), bytes.data(), size_);
  }
  template <class T>
  static SocketAddress of(const T& address) noexcept {
    return SocketAddress(std::as_bytes(std::span(&address, 1)));
  }

  bool empty() const noexcept { return size_ == 0; }
  std::span<const std::byte> bytes() const noexcept { return std::span(bytes_).first(size_); }
  int family() const noexcept {
    const auto family = as<sa_family_t>();
    return family ? *family : AF_UNSPEC;
  }
  // Empty if it is too short for this type.
  template <class T>
  std::optional<T> as() const noexcept {
    if (size_ < sizeof(T)) return std::nullopt;
    T address{};
    std::memcpy(&address, bytes_.data(), sizeof address);
    return address;
  }

 private:
  std::array<std::byte, sizeof(sockaddr_storage)> bytes_{};
  std::size_t size_ = 0;
};

// Reads the address as one of this family, whichever it names itself. Canonical; empty if it is too
// short.
std::optional<Endpoint> endpoint_from(const SocketAddress& address, int family) noexcept;

IpAddress address_from(const in_addr& address) noexcept;
IpAddress address_from(const in6_addr& address) noexcept;  // canonical

// For a socket of this family: those of IPv6 see IPv4 addresses as ::ffff:a.b.c.d.
SocketAddress address_for(const Endpoint& endpoint, int family);

}  // namespace piccolo::posix
