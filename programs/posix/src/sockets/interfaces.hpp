#pragma once

// The network interfaces of a simulated host, as netdevice(7) and rtnetlink(7) describe them.

#include <net/if.h>

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "piccolo/core/network.hpp"
#include "sockets/socket_address.hpp"

namespace piccolo::posix {

struct InterfaceAddress {
  IpAddress address;
  std::uint8_t prefix_bits = 0;

  IpAddress mask() const noexcept;       // 255.255.0.0
  IpAddress network() const noexcept;    // 10.0.0.0
  IpAddress broadcast() const noexcept;  // 10.0.255.255
};

struct Interface {
  std::string_view name;
  int index = 0;
  unsigned flags = 0;      // IFF_UP, for example
  std::uint16_t type = 0;  // ARPHRD_LOOPBACK or ARPHRD_ETHER
  std::uint32_t mtu = 0;
  std::uint32_t queue = 1000;  // its length in packets
  std::array<std::uint8_t, 6> hardware_address{};
  std::vector<InterfaceAddress> addresses;

  bool is_loopback() const noexcept { return (flags & IFF_LOOPBACK) != 0; }
};

// `lo` and `eth0`.
std::vector<Interface> interfaces_of(Network& network);

}  // namespace piccolo::posix
