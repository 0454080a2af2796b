#include <ifaddrs.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <cstdint>

#include "subject.hpp"

namespace {

std::string text_of(const sockaddr* address) {
  std::array<char, 100> text{};
  getnameinfo(address, sizeof(sockaddr_in), text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
  return text.data();
}

// Sends a request with one attribute to the kernel, and shows the type of its answer.
template <class Header>
void ask_route(int netlink, int type, const Header& header, int attribute, const void* value,
               std::uint16_t size) {
  struct {
    nlmsghdr start{};
    Header header{};
    rtattr attribute{};
    std::array<char, 16> value{};
  } request;
  request.start.nlmsg_type = static_cast<std::uint16_t>(type);
  request.start.nlmsg_flags = NLM_F_REQUEST;
  request.start.nlmsg_seq = 7;
  request.start.nlmsg_len = sizeof request;
  request.header = header;
  request.attribute = {static_cast<std::uint16_t>(sizeof(rtattr) + size),
                       static_cast<std::uint16_t>(attribute)};
  std::memcpy(request.value.data(), value, size);
  show("send", send(netlink, &request, sizeof request, 0) == sizeof request);
  std::array<std::byte, 4096> answer{};
  sockaddr_nl from{};
  socklen_t from_size = sizeof from;
  recvfrom(netlink, answer.data(), answer.size(), 0, reinterpret_cast<sockaddr*>(&from),
           &from_size);
  nlmsghdr start{};
  std::memcpy(&start, answer.data(), sizeof start);
  show("from the kernel", from_size == sizeof from && from.nl_pid == 0);
  show("type", start.nlmsg_type);
  show("number", start.nlmsg_seq);
  int first = 0;  // of an error
  std::memcpy(&first, answer.data() + sizeof start, sizeof first);
  if (start.nlmsg_type == NLMSG_ERROR) show("error", -first);
}

}  // namespace

void interfaces() {
  ifaddrs* all = nullptr;
  show("getifaddrs", getifaddrs(&all));
  for (const ifaddrs* each = all; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || each->ifa_addr->sa_family != AF_INET) continue;
    const int socket = ::socket(AF_INET, SOCK_DGRAM, 0);
    sockaddr_in local{};
    std::memcpy(&local, each->ifa_addr, sizeof local);
    if (bind(socket, reinterpret_cast<const sockaddr*>(&local), sizeof local) != 0)
      show("cannot use", text_of(each->ifa_addr));
    close(socket);
    if (std::string_view(each->ifa_name) != "lo") continue;
    show("address", text_of(each->ifa_addr));
    show("mask", text_of(each->ifa_netmask));
    show("flags", static_cast<long>(each->ifa_flags));
  }
  freeifaddrs(all);
  show("if_nametoindex", if_nametoindex("lo"));
  show("of nothing", if_nametoindex("nothing") == 0 ? -1 : 0);
  std::array<char, IFNAMSIZ> name{};
  show("if_indextoname", if_indextoname(1, name.data()));
  const int socket = ::socket(AF_INET, SOCK_DGRAM, 0);
  ifreq request{};
  std::strcpy(request.ifr_name, "lo");
  show("SIOCGIFMTU", ioctl(socket, SIOCGIFMTU, &request));
  show("MTU", request.ifr_mtu);
  show("SIOCGIFNETMASK", ioctl(socket, SIOCGIFNETMASK, &request));
  show("mask", text_of(&request.ifr_netmask));
  show("SIOCGIFHWADDR", ioctl(socket, SIOCGIFHWADDR, &request));
  show("type", request.ifr_hwaddr.sa_family);
  std::array<ifreq, 10> entries{};
  ifconf list{sizeof entries, {}};
  list.ifc_req = entries.data();
  show("SIOCGIFCONF", ioctl(socket, SIOCGIFCONF, &list));
  show("first", entries[0].ifr_name);
  const int netlink = ::socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE);
  ifinfomsg link{};
  ask_route(netlink, RTM_GETLINK, link, IFLA_IFNAME, "lo", 3);
  ask_route(netlink, RTM_GETLINK, link, IFLA_IFNAME, "nothing", 8);
  rtmsg route{};
  route.rtm_family = AF_INET;
  route.rtm_dst_len = 32;
  const in_addr target{htonl(INADDR_LOOPBACK)};
  ask_route(netlink, RTM_GETROUTE, route, RTA_DST, &target, sizeof target);
  std::array<char, 4> small{};
  show("nothing more", recv(netlink, small.data(), small.size(), MSG_DONTWAIT));
}
