#include "sockets/route_messages.hpp"

#include <linux/if_addr.h>
#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <optional>
#include <string_view>

#include "sockets/interfaces.hpp"

namespace piccolo::posix {
namespace {

template <class T>
T read_header(std::span<const std::byte> body) noexcept {
  T header{};
  std::memcpy(&header, body.data(), std::min(sizeof header, body.size()));
  return header;
}

// The value of an attribute behind the header of the request; empty if it has none.
template <class Header>
std::span<const std::byte> attribute(std::span<const std::byte> body, int type) noexcept {
  std::size_t at = NLMSG_ALIGN(sizeof(Header));
  while (at + sizeof(rtattr) <= body.size()) {
    const auto each = read_header<rtattr>(body.subspan(at));
    if (each.rta_len < sizeof each || at + each.rta_len > body.size()) break;
    if (each.rta_type == type) return body.subspan(at + sizeof each, each.rta_len - sizeof each);
    at += RTA_ALIGN(each.rta_len);
  }
  return {};
}

// Several messages in one packet.
class Writer {
 public:
  explicit Writer(const RouteRequest& request) noexcept : request_(request) {}

  template <class Header>
  void begin(int type, const Header& header) {
    begins_at_ = packet.size();
    nlmsghdr start{};
    start.nlmsg_type = static_cast<std::uint16_t>(type);
    start.nlmsg_flags = is_dump() ? NLM_F_MULTI : 0;
    start.nlmsg_seq = request_.header.nlmsg_seq;
    start.nlmsg_pid = request_.port;
    add(std::as_bytes(std::span(&start, 1)));
    add(std::as_bytes(std::span(&header, 1)));
  }
  void put(int type, std::span<const std::byte> value) {
    const rtattr start{static_cast<std::uint16_t>(sizeof start + value.size()),
                       static_cast<std::uint16_t>(type)};
    add(std::as_bytes(std::span(&start, 1)));
    add(value);
  }
  void put(int type, std::uint32_t value) { put(type, std::as_bytes(std::span(&value, 1))); }
  void put(int type, const IpAddress& address) {
    put(type, std::as_bytes(std::span(address.bytes())).first(address.is_v4() ? 4 : 16));
  }
  void put(int type, std::string_view text) {
    std::vector<std::byte> value(text.size() + 1);
    std::ranges::copy(std::as_bytes(std::span(text)), value.begin());
    put(type, value);
  }
  void end() noexcept {
    const auto length = static_cast<std::uint32_t>(packet.size() - begins_at_);
    std::memcpy(packet.data() + begins_at_, &length, sizeof length);
  }
  bool is_dump() const noexcept { return (request_.header.nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP; }

  RoutePacket packet;

 private:
  void add(std::span<const std::byte> bytes) {
    packet.insert(packet.end(), bytes.begin(), bytes.end());
    packet.resize(NLMSG_ALIGN(packet.size()));
  }

  const RouteRequest& request_;
  std::size_t begins_at_ = 0;
};

RoutePacket error_packet(const RouteRequest& request, int error) {
  Writer writer(request);
  nlmsgerr about{error, request.header};
  writer.begin(NLMSG_ERROR, about);
  writer.end();
  return writer.packet;
}

int family_of(const IpAddress& address) noexcept { return address.is_v4() ? AF_INET : AF_INET6; }

// ---- links ----

void write_link(Writer& to, const Interface& link) {
  ifinfomsg header{};
  header.ifi_type = link.type;
  header.ifi_index = link.index;
  header.ifi_flags = link.flags;
  to.begin(RTM_NEWLINK, header);
  to.put(IFLA_IFNAME, link.name);
  to.put(IFLA_TXQLEN, link.queue);
  constexpr std::byte unknown{0};
  constexpr std::byte up{6};  // IF_OPER_UP
  to.put(IFLA_OPERSTATE, std::span(link.is_loopback() ? &unknown : &up, 1));
  to.put(IFLA_MTU, link.mtu);
  to.put(IFLA_QDISC, std::string_view("noqueue"));
  to.put(IFLA_ADDRESS, std::as_bytes(std::span(link.hardware_address)));
  std::array<std::uint8_t, 6> everybody{};
  if (!link.is_loopback()) everybody.fill(0xff);
  to.put(IFLA_BROADCAST, std::as_bytes(std::span(everybody)));
  to.end();
}

// All links, or the one that the request names. False if there is no such link.
bool write_links(Writer& to, const std::vector<Interface>& links, const RouteRequest& request) {
  const int index = read_header<ifinfomsg>(request.body).ifi_index;
  const auto name = attribute<ifinfomsg>(request.body, IFLA_IFNAME);
  const std::string_view wanted(reinterpret_cast<const char*>(name.data()), name.size());
  for (const Interface& each : links) {
    if (to.is_dump() || each.index == index || wanted.substr(0, wanted.find('\0')) == each.name)
      write_link(to, each);
  }
  return !to.packet.empty();
}

// ---- addresses ----

void write_address(Writer& to, const Interface& link, const InterfaceAddress& each) {
  constexpr ifa_cacheinfo forever{UINT32_MAX, UINT32_MAX, 0, 0};
  const bool is_v4 = each.address.is_v4();
  ifaddrmsg header{};
  header.ifa_family = static_cast<std::uint8_t>(family_of(each.address));
  header.ifa_prefixlen = each.prefix_bits;
  header.ifa_flags = IFA_F_PERMANENT;
  header.ifa_scope = link.is_loopback() ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
  header.ifa_index = static_cast<std::uint32_t>(link.index);
  to.begin(RTM_NEWADDR, header);
  to.put(IFA_ADDRESS, each.address);
  if (is_v4) to.put(IFA_LOCAL, each.address);
  if (is_v4 && !link.is_loopback()) to.put(IFA_BROADCAST, each.broadcast());
  if (is_v4) to.put(IFA_LABEL, link.name);
  to.put(IFA_FLAGS, std::uint32_t{IFA_F_PERMANENT});
  to.put(IFA_CACHEINFO, std::as_bytes(std::span(&forever, 1)));
  to.end();
}

// ---- routes ----

struct Route {
  InterfaceAddress to;
  IpAddress from;
  std::uint8_t type;
  const Interface* link;
};

void write_route(Writer& to, const Route& route) {
  rtmsg header{};
  header.rtm_family = static_cast<std::uint8_t>(family_of(route.from));
  header.rtm_dst_len = route.to.prefix_bits;
  header.rtm_table = route.type == RTN_UNICAST ? RT_TABLE_MAIN : RT_TABLE_LOCAL;
  header.rtm_protocol = RTPROT_KERNEL;
  header.rtm_scope = route.type == RTN_LOCAL ? RT_SCOPE_HOST : RT_SCOPE_LINK;
  header.rtm_type = route.type;
  to.begin(RTM_NEWROUTE, header);
  to.put(RTA_TABLE, std::uint32_t{header.rtm_table});
  if (route.to.prefix_bits > 0) to.put(RTA_DST, route.to.address);
  to.put(RTA_PREFSRC, route.from);
  to.put(RTA_OIF, static_cast<std::uint32_t>(route.link->index));
  to.end();
}

// Each address of the card leads everywhere, without a gateway.
std::vector<Route> routes_of(const std::vector<Interface>& links) {
  std::vector<Route> routes;
  for (const Interface& link : links) {
    for (const InterfaceAddress& each : link.addresses) {
      const auto bits = static_cast<std::uint8_t>(each.address.is_v4() ? 32 : 128);
      const IpAddress anywhere = IpAddress::any(each.address.family());
      if (!link.is_loopback()) {
        routes.push_back({{anywhere, 0}, each.address, RTN_UNICAST, &link});
        routes.push_back({{each.network(), each.prefix_bits}, each.address, RTN_UNICAST, &link});
      } else if (each.prefix_bits < bits) {
        routes.push_back({{each.network(), each.prefix_bits}, each.address, RTN_LOCAL, &link});
      }
      routes.push_back({{each.address, bits}, each.address, RTN_LOCAL, &link});
    }
  }
  return routes;
}

bool leads_to(const Route& route, const IpAddress& target) noexcept {
  return route.from.family() == target.family() &&
         InterfaceAddress{target, route.to.prefix_bits}.network() == route.to.address;
}

// The most specific route to the address that the request asks for. False if there is none.
bool write_best_route(Writer& to, const std::vector<Route>& routes, const RouteRequest& request) {
  const auto wanted = attribute<rtmsg>(request.body, RTA_DST);
  std::array<std::uint8_t, 16> bytes{};
  std::memcpy(bytes.data(), wanted.data(), std::min(wanted.size(), bytes.size()));
  const IpAddress target = wanted.size() == 4
                               ? IpAddress::v4(bytes[0], bytes[1], bytes[2], bytes[3])
                               : IpAddress::v6_bytes(bytes);
  const Route* best = nullptr;
  for (const Route& each : routes) {
    if (!leads_to(each, target)) continue;
    if (best == nullptr || each.to.prefix_bits > best->to.prefix_bits) best = &each;
  }
  if (best == nullptr) return false;
  const auto bits = static_cast<std::uint8_t>(8 * wanted.size());
  write_route(to, {{target, bits}, best->from, best->type, best->link});
  return true;
}

// ---- requests ----

// 0 or an error number.
int write_answer(Writer& to, Network& network, const RouteRequest& request) {
  const std::vector<Interface> links = interfaces_of(network);
  const int family = read_header<rtgenmsg>(request.body).rtgen_family;
  // Any other family asks for both of these.
  const auto wants = [family](const IpAddress& address) {
    return family != (address.is_v4() ? AF_INET6 : AF_INET);
  };
  switch (request.header.nlmsg_type) {
    case RTM_GETLINK:
      return write_links(to, links, request) ? 0 : ENODEV;
    case RTM_GETADDR:
      if (!to.is_dump()) return EOPNOTSUPP;
      for (const auto version : {IpAddress::Family::v4, IpAddress::Family::v6}) {
        for (const Interface& link : links) {
          for (const InterfaceAddress& each : link.addresses) {
            if (each.address.family() == version && wants(each.address))
              write_address(to, link, each);
          }
        }
      }
      return 0;
    case RTM_GETROUTE:
      if (!to.is_dump()) return write_best_route(to, routes_of(links), request) ? 0 : ENETUNREACH;
      for (const Route& each : routes_of(links)) {
        if (wants(each.from)) write_route(to, each);
      }
      return 0;
    default:
      // Only the administrator may change something.
      return has_answer(request) ? EPERM : EOPNOTSUPP;
  }
}

}  // namespace

bool has_answer(const RouteRequest& request) noexcept {
  const unsigned type = request.header.nlmsg_type;
  // Each group of four has a NEW, DEL, GET, SET.
  return (type & 3U) != 2 || type == RTM_GETLINK || type == RTM_GETADDR || type == RTM_GETROUTE;
}

std::vector<RoutePacket> answer(Network& network, const RouteRequest& request) {
  Writer writer(request);
  if (const int error = write_answer(writer, network, request); error != 0)
    return {error_packet(request, -error)};
  std::vector<RoutePacket> packets{std::move(writer.packet)};
  if (writer.is_dump()) {
    Writer last(request);
    last.begin(NLMSG_DONE, 0);
    last.end();
    packets.push_back(std::move(last.packet));
  } else if ((request.header.nlmsg_flags & NLM_F_ACK) != 0) {
    packets.push_back(error_packet(request, 0));
  }
  return packets;
}

}  // namespace piccolo::posix
