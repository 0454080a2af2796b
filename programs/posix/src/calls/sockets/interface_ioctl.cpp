#include "calls/sockets/interface_ioctl.hpp"

#include <linux/sockios.h>
#include <net/if.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <string_view>
#include <vector>

#include "sockets/interfaces.hpp"

namespace piccolo::posix {
namespace {

const InterfaceAddress* ipv4_of(const Interface& link) noexcept {
  const auto found = std::ranges::find_if(
      link.addresses, [](const InterfaceAddress& each) { return each.address.is_v4(); });
  return found == link.addresses.end() ? nullptr : &*found;
}

void set_address(sockaddr& to, const IpAddress& address) noexcept {
  const SocketAddress from = address_for(Endpoint(address, 0), AF_INET);
  std::memcpy(&to, from.bytes().data(), from.bytes().size());
}

void set_name(ifreq& to, const Interface& link) noexcept {
  std::ranges::fill(to.ifr_name, '\0');
  link.name.copy(to.ifr_name, sizeof to.ifr_name - 1);
}

// The interfaces with an IPv4 address. Without a buffer, only says how long the list is.
SysResult list_interfaces(const Ioctl& ioctl, const std::vector<Interface>& links) {
  auto wanted = ioctl.input<ifconf>();
  if (!wanted) return -EFAULT;
  std::vector<ifreq> found;
  for (const Interface& each : links) {
    const InterfaceAddress* const address = ipv4_of(each);
    if (address == nullptr) continue;
    ifreq& entry = found.emplace_back();
    set_name(entry, each);
    set_address(entry.ifr_addr, address->address);
  }
  if (wanted->ifc_req != nullptr) {
    found.resize(std::min(found.size(),
                          static_cast<std::size_t>(std::max(wanted->ifc_len, 0)) / sizeof(ifreq)));
    const auto to = reinterpret_cast<std::uint64_t>(wanted->ifc_req);
    if (!ioctl.write(to, std::as_bytes(std::span(found)))) return -EFAULT;
  }
  wanted->ifc_len = static_cast<int>(found.size() * sizeof(ifreq));
  return ioctl.output(*wanted);
}

// Fills in the answer. 0, or a negative error number.
SysResult describe_address(std::uint64_t request, const Interface& link, ifreq& into) {
  const InterfaceAddress* const address = ipv4_of(link);
  if (address == nullptr) return -EADDRNOTAVAIL;
  const bool has_broadcast = (link.flags & IFF_BROADCAST) != 0;
  if (request == SIOCGIFNETMASK) {
    set_address(into.ifr_netmask, address->mask());
  } else if (request == SIOCGIFBRDADDR) {
    set_address(into.ifr_broadaddr, has_broadcast ? address->broadcast() : IpAddress());
  } else {
    set_address(into.ifr_addr, address->address);
  }
  return 0;
}

SysResult describe_interface(std::uint64_t request, const Interface& link, ifreq& into) {
  switch (request) {
    case SIOCGIFFLAGS:
      into.ifr_flags = static_cast<short>(link.flags);
      return 0;
    case SIOCGIFINDEX:
      into.ifr_ifindex = link.index;
      return 0;
    case SIOCGIFMTU:
      into.ifr_mtu = static_cast<int>(link.mtu);
      return 0;
    case SIOCGIFTXQLEN:
      into.ifr_qlen = static_cast<int>(link.queue);
      return 0;
    case SIOCGIFMETRIC:
      into.ifr_metric = 0;
      return 0;
    case SIOCGIFMAP:
      into.ifr_map = {};
      return 0;
    case SIOCGIFHWADDR:
      into.ifr_hwaddr = {link.type, {}};
      std::memcpy(into.ifr_hwaddr.sa_data, link.hardware_address.data(),
                  link.hardware_address.size());
      return 0;
    default:
      return describe_address(request, link, into);
  }
}

}  // namespace

std::optional<SysResult> ask_interface(const Ioctl& ioctl, const Socket& socket) {
  constexpr std::array addresses{SIOCGIFADDR, SIOCGIFDSTADDR, SIOCGIFBRDADDR, SIOCGIFNETMASK};
  constexpr std::array others{SIOCGIFNAME,   SIOCGIFCONF,   SIOCGIFFLAGS,  SIOCGIFINDEX, SIOCGIFMTU,
                              SIOCGIFTXQLEN, SIOCGIFMETRIC, SIOCGIFHWADDR, SIOCGIFMAP};
  constexpr std::array changes{SIOCSIFFLAGS,   SIOCSIFADDR,  SIOCSIFDSTADDR, SIOCSIFBRDADDR,
                               SIOCSIFNETMASK, SIOCSIFMTU,   SIOCSIFHWADDR,  SIOCSIFNAME,
                               SIOCSIFTXQLEN,  SIOCADDRT,    SIOCDELRT,      SIOCSARP,
                               SIOCDARP,       SIOCADDMULTI, SIOCDELMULTI};
  const auto request = static_cast<int>(ioctl.request);
  if (std::ranges::find(changes, request) != changes.end()) return -EPERM;
  if (request == SIOCETHTOOL) return ioctl.refuse(EOPNOTSUPP, "SIOCETHTOOL");
  if (request == SIOCGARP) return ioctl.refuse(ENXIO, "SIOCGARP");
  const bool asks_address = std::ranges::find(addresses, request) != addresses.end();
  if (asks_address ? socket.family != AF_INET : std::ranges::find(others, request) == others.end())
    return std::nullopt;
  const std::vector<Interface> links = interfaces_of(ioctl.process.env.network);
  if (request == SIOCGIFCONF) return list_interfaces(ioctl, links);
  auto asked = ioctl.input<ifreq>();
  if (!asked) return -EFAULT;
  const std::string_view name(asked->ifr_name, ::strnlen(asked->ifr_name, IFNAMSIZ));
  const auto link = std::ranges::find_if(links, [&](const Interface& each) {
    return request == SIOCGIFNAME ? each.index == asked->ifr_ifindex : each.name == name;
  });
  if (link == links.end()) return -ENODEV;
  if (request == SIOCGIFNAME) {
    set_name(*asked, *link);
  } else if (const SysResult result = describe_interface(ioctl.request, *link, *asked);
             result < 0) {
    return result;
  }
  return ioctl.output(*asked);
}

}  // namespace piccolo::posix
