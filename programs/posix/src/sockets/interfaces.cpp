#include "sockets/interfaces.hpp"

#include <linux/if_arp.h>

#include <algorithm>
#include <functional>

namespace piccolo::posix {
namespace {

constexpr unsigned lower_up = 1U << 16U;  // IFF_LOWER_UP: the cable is plugged in

// `IpAddress` does not tell how to change it.
IpAddress with_bytes(const IpAddress& like, const std::array<std::uint8_t, 16>& bytes) noexcept {
  if (!like.is_v4()) return IpAddress::v6_bytes(bytes);
  return IpAddress::v4(bytes[0], bytes[1], bytes[2], bytes[3]);
}

std::uint8_t prefix_of(const IpAddress& address) noexcept {
  if (address.is_v4()) return address.is_loopback() ? 8 : 16;
  return address.is_loopback() ? 128 : 64;
}

}  // namespace

IpAddress InterfaceAddress::mask() const noexcept {
  std::array<std::uint8_t, 16> bytes{};
  for (std::size_t bit = 0; bit < prefix_bits; ++bit)
    bytes[bit / 8] = static_cast<std::uint8_t>(bytes[bit / 8] | 0x80U >> bit % 8);
  return with_bytes(address, bytes);
}

IpAddress InterfaceAddress::network() const noexcept {
  std::array<std::uint8_t, 16> bytes = address.bytes();
  std::ranges::transform(bytes, mask().bytes(), bytes.begin(), std::bit_and());
  return with_bytes(address, bytes);
}

IpAddress InterfaceAddress::broadcast() const noexcept {
  std::array<std::uint8_t, 16> bytes = address.bytes();
  std::ranges::transform(bytes, mask().bytes(), bytes.begin(),
                         [](unsigned byte, unsigned mask) { return byte | (~mask & 0xffU); });
  return with_bytes(address, bytes);
}

std::vector<Interface> interfaces_of(Network& network) {
  Interface loopback;
  loopback.name = "lo";
  loopback.index = 1;
  loopback.flags = IFF_UP | IFF_LOOPBACK | IFF_RUNNING | lower_up;
  loopback.type = ARPHRD_LOOPBACK;
  loopback.mtu = 65536;
  Interface card;
  card.name = "eth0";
  card.index = 2;
  card.flags = IFF_UP | IFF_BROADCAST | IFF_RUNNING | lower_up;
  card.type = ARPHRD_ETHER;
  card.mtu = 1500;
  for (const IpAddress& each : network.local_addresses().value_or(std::vector<IpAddress>())) {
    Interface& on = each.is_loopback() ? loopback : card;
    on.addresses.push_back({each, prefix_of(each)});
    // As container networks do: 02:42 and the IPv4 address.
    if (!each.is_loopback() && each.is_v4()) {
      const auto& bytes = each.bytes();
      card.hardware_address = {0x02, 0x42, bytes[0], bytes[1], bytes[2], bytes[3]};
    }
  }
  return {loopback, card};
}

}  // namespace piccolo::posix
