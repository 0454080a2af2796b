#include "sockets/option_table.hpp"

#include <linux/netlink.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>

#include <algorithm>
#include <cstring>

#include "sockets/option_access.hpp"

namespace piccolo::posix {
namespace option {
namespace {

// The C library lacks these, and the kernel's header clashes with it.
#define IPV6_FLOWINFO 11
#define IPV6_FLOWLABEL_MGR 32
#define IPV6_FLOWINFO_SEND 33
// The headers of Linux before 5.19 lack some of these.
#ifndef SO_RCVMARK
#define SO_BUF_LOCK 72
#define SO_RESERVE_MEM 73
#define SO_TXREHASH 74
#define SO_RCVMARK 75
#endif

using O = SocketOptions;
using Status = SocketOption::Status;

#define WORKS(level, name, access, note) {level, name, #name, Status::works, access, note}
#define HARMLESS(level, name, access, reason) {level, name, #name, Status::harmless, access, reason}
#define REFUSED(level, name) {level, name, #name, Status::refused}
#define MEMBERSHIP(level, name) {level, name, #name, Status::refused, membership, "`ENODEV`"}

constexpr std::string_view no_multicast = "sending to a multicast address is refused";
constexpr std::string_view no_such_header = "no packet has such a header";
constexpr std::string_view no_cookies = "by default, no server offers TCP Fast Open";
constexpr std::string_view no_changes = "the interfaces never change";

// clang-format off
const SocketOption table[]{
    WORKS(SOL_SOCKET, SO_TYPE, type, ""),
    WORKS(SOL_SOCKET, SO_DOMAIN, domain, ""),
    WORKS(SOL_SOCKET, SO_PROTOCOL, protocol, ""),
    WORKS(SOL_SOCKET, SO_ACCEPTCONN, accepts_connections, ""),
    WORKS(SOL_SOCKET, SO_ERROR, error, ""),
    WORKS(SOL_SOCKET, SO_REUSEADDR, flag<&O::reuse_address>, ""),
    WORKS(SOL_SOCKET, SO_REUSEPORT, flag<&O::reuse_port>, ""),
    WORKS(SOL_SOCKET, SO_KEEPALIVE, flag<&O::keep_alive>, ""),
    WORKS(SOL_SOCKET, SO_LINGER, linger_time, ""),
    WORKS(SOL_SOCKET, SO_OOBINLINE, flag<&O::urgent_inline>, ""),
    WORKS(SOL_SOCKET, SO_SNDBUF, send_buffer, "for TCP, the world sets the default"),
    WORKS(SOL_SOCKET, SO_RCVBUF, receive_buffer, "for TCP, the world sets the default"),
    WORKS(SOL_SOCKET, SO_RCVLOWAT, receive_low_water, ""),
    WORKS(SOL_SOCKET, SO_SNDLOWAT, constant<1>, ""),
    WORKS(SOL_SOCKET, SO_RCVTIMEO, receive_timeout, ""),
    WORKS(SOL_SOCKET, SO_SNDTIMEO, send_timeout, ""),
    WORKS(SOL_SOCKET, SO_RCVTIMEO_NEW, receive_timeout, ""),
    WORKS(SOL_SOCKET, SO_SNDTIMEO_NEW, send_timeout, ""),
    WORKS(SOL_SOCKET, SO_PASSCRED, flag<&O::pass_credentials>, ""),
    WORKS(SOL_SOCKET, SO_PEERCRED, peer_credentials, ""),
    WORKS(SOL_SOCKET, SO_PEERNAME, peer_name, ""),
    WORKS(SOL_SOCKET, SO_TIMESTAMP, timestamp, ""),
    WORKS(SOL_SOCKET, SO_TIMESTAMPNS, timestamp_ns, ""),
    WORKS(SOL_SOCKET, SO_TIMESTAMP_NEW, timestamp_new, ""),
    WORKS(SOL_SOCKET, SO_TIMESTAMPNS_NEW, timestamp_ns_new, ""),
    WORKS(SOL_SOCKET, SO_RXQ_OVFL, flag<&O::reports_drops>, ""),
    WORKS(SOL_SOCKET, SO_INCOMING_NAPI_ID, constant<0>, ""),
    WORKS(SOL_SOCKET, SO_BROADCAST, flag<&O::broadcast>,
            "sending to a broadcast address is refused"),
    WORKS(SOL_SOCKET, SO_BINDTODEVICE, bound_device, "naming a device is refused"),
    WORKS(SOL_SOCKET, SO_DEBUG, privileged<EACCES>, "needs root"),
    WORKS(SOL_SOCKET, SO_BUSY_POLL, privileged<EPERM>, "needs root"),
    WORKS(SOL_SOCKET, SO_PREFER_BUSY_POLL, privileged<EPERM>, "needs root"),
    WORKS(SOL_SOCKET, SO_MARK, (OptionAccess{&set_fails<EPERM>, &get_constant<0>}), "needs root"),
    WORKS(SOL_SOCKET, SO_SNDBUFFORCE, OptionAccess{&set_fails<EPERM>}, "needs root"),
    WORKS(SOL_SOCKET, SO_RCVBUFFORCE, OptionAccess{&set_fails<EPERM>}, "needs root"),
    HARMLESS(SOL_SOCKET, SO_DONTROUTE, flag<&O::dont_route>, "all hosts are on one network"),
    HARMLESS(SOL_SOCKET, SO_NO_CHECK, flag<&O::no_checksum>, "no packet is corrupted"),
    HARMLESS(SOL_SOCKET, SO_PRIORITY, priority, "a link has one queue"),
    HARMLESS(SOL_SOCKET, SO_PASSSEC, flag<&O::pass_security>, "there is no security module"),
    HARMLESS(SOL_SOCKET, SO_INCOMING_CPU, (number<Range{-1}, &O::incoming_cpu>),
            "packets arrive on no particular processor"),
    HARMLESS(SOL_SOCKET, SO_BSDCOMPAT, (OptionAccess{&set_fails<0>, &get_constant<0>}),
            "Linux ignores it too"),
    REFUSED(SOL_SOCKET, SO_ATTACH_FILTER),
    REFUSED(SOL_SOCKET, SO_DETACH_FILTER),
    REFUSED(SOL_SOCKET, SO_LOCK_FILTER),
    REFUSED(SOL_SOCKET, SO_ATTACH_BPF),
    REFUSED(SOL_SOCKET, SO_BPF_EXTENSIONS),
    REFUSED(SOL_SOCKET, SO_ATTACH_REUSEPORT_CBPF),
    REFUSED(SOL_SOCKET, SO_ATTACH_REUSEPORT_EBPF),
    REFUSED(SOL_SOCKET, SO_DETACH_REUSEPORT_BPF),
    REFUSED(SOL_SOCKET, SO_TIMESTAMPING),
    REFUSED(SOL_SOCKET, SO_TIMESTAMPING_NEW),
    REFUSED(SOL_SOCKET, SO_PEEK_OFF),
    REFUSED(SOL_SOCKET, SO_PEERGROUPS),
    REFUSED(SOL_SOCKET, SO_ZEROCOPY),
    REFUSED(SOL_SOCKET, SO_TXTIME),
    REFUSED(SOL_SOCKET, SO_MAX_PACING_RATE),
    REFUSED(SOL_SOCKET, SO_BINDTOIFINDEX),
    REFUSED(SOL_SOCKET, SO_SELECT_ERR_QUEUE),
    REFUSED(SOL_SOCKET, SO_MEMINFO),
    REFUSED(SOL_SOCKET, SO_COOKIE),
    REFUSED(SOL_SOCKET, SO_NETNS_COOKIE),
    REFUSED(SOL_SOCKET, SO_WIFI_STATUS),
    REFUSED(SOL_SOCKET, SO_NOFCS),
    REFUSED(SOL_SOCKET, SO_CNX_ADVICE),
    REFUSED(SOL_SOCKET, SO_BUSY_POLL_BUDGET),
    REFUSED(SOL_SOCKET, SO_BUF_LOCK),
    REFUSED(SOL_SOCKET, SO_RESERVE_MEM),
    REFUSED(SOL_SOCKET, SO_TXREHASH),
    REFUSED(SOL_SOCKET, SO_RCVMARK),
    WORKS(SOL_IP, IP_TOS, type_of_service, ""),
    WORKS(SOL_IP, IP_TTL,
            (number<Range{1, 255, default_hop_limit}, &O::v4, &O::Ip::hop_limit>), ""),
    WORKS(SOL_IP, IP_OPTIONS, ip_options, "setting any is refused"),
    WORKS(SOL_IP, IP_PKTINFO, (flag<&O::v4, &O::Ip::reports_destination>), ""),
    WORKS(SOL_IP, IP_RECVORIGDSTADDR, (flag<&O::v4, &O::Ip::reports_original_destination>), ""),
    WORKS(SOL_IP, IP_RECVTTL, (flag<&O::v4, &O::Ip::reports_hop_limit>), ""),
    WORKS(SOL_IP, IP_RECVTOS, (flag<&O::v4, &O::Ip::reports_traffic_class>), ""),
    WORKS(SOL_IP, IP_RECVERR, (flag<&O::v4, &O::Ip::keeps_errors>), "reports unreachable ports"),
    WORKS(SOL_IP, IP_MTU_DISCOVER,
            (number<Range{0, IP_PMTUDISC_OMIT}, &O::v4, &O::Ip::mtu_discovery>), ""),
    WORKS(SOL_IP, IP_MTU, path_mtu, ""),
    WORKS(SOL_IP, IP_FREEBIND, flag<&O::free_bind>, ""),
    WORKS(SOL_IP, IP_BIND_ADDRESS_NO_PORT, flag<&O::binds_no_port>, ""),
    WORKS(SOL_IP, IP_TRANSPARENT, privileged<EPERM>, "needs root"),
    HARMLESS(SOL_IP, IP_RECVOPTS, flag<&O::reports_ip_options>, no_such_header),
    HARMLESS(SOL_IP, IP_RETOPTS, flag<&O::returns_ip_options>, no_such_header),
    HARMLESS(SOL_IP, IP_MULTICAST_TTL, (number<Range{0, 255, 1}, &O::v4, &O::Ip::multicast_hop_limit>),
            no_multicast),
    HARMLESS(SOL_IP, IP_MULTICAST_LOOP, (flag<&O::v4, &O::Ip::multicast_loop>), no_multicast),
    HARMLESS(SOL_IP, IP_MULTICAST_ALL, (number<Range{0, 1}, &O::v4, &O::Ip::multicast_all>),
            no_multicast),
    HARMLESS(SOL_IP, IP_MULTICAST_IF, multicast_address, no_multicast),
    MEMBERSHIP(SOL_IP, IP_ADD_MEMBERSHIP),
    MEMBERSHIP(SOL_IP, IP_DROP_MEMBERSHIP),
    MEMBERSHIP(SOL_IP, IP_ADD_SOURCE_MEMBERSHIP),
    MEMBERSHIP(SOL_IP, IP_DROP_SOURCE_MEMBERSHIP),
    MEMBERSHIP(SOL_IP, MCAST_JOIN_GROUP),
    MEMBERSHIP(SOL_IP, MCAST_LEAVE_GROUP),
    MEMBERSHIP(SOL_IP, MCAST_JOIN_SOURCE_GROUP),
    MEMBERSHIP(SOL_IP, MCAST_LEAVE_SOURCE_GROUP),
    REFUSED(SOL_IP, IP_BLOCK_SOURCE),
    REFUSED(SOL_IP, IP_UNBLOCK_SOURCE),
    REFUSED(SOL_IP, IP_MSFILTER),
    REFUSED(SOL_IP, MCAST_BLOCK_SOURCE),
    REFUSED(SOL_IP, MCAST_UNBLOCK_SOURCE),
    REFUSED(SOL_IP, MCAST_MSFILTER),
    REFUSED(SOL_IP, IP_PKTOPTIONS),
    REFUSED(SOL_IP, IP_MINTTL),
    REFUSED(SOL_IP, IP_PASSSEC),
    REFUSED(SOL_IP, IP_CHECKSUM),
    REFUSED(SOL_IP, IP_RECVFRAGSIZE),
    REFUSED(SOL_IP, IP_RECVERR_RFC4884),
    REFUSED(SOL_IP, IP_UNICAST_IF),
    REFUSED(SOL_IP, IP_IPSEC_POLICY),
    REFUSED(SOL_IP, IP_XFRM_POLICY),
    WORKS(SOL_IPV6, IPV6_V6ONLY, ipv6_only, ""),
    WORKS(SOL_IPV6, IPV6_TCLASS, traffic_class, ""),
    WORKS(SOL_IPV6, IPV6_UNICAST_HOPS,
            (number<Range{0, 255, default_hop_limit}, &O::v6, &O::Ip::hop_limit>), ""),
    WORKS(SOL_IPV6, IPV6_RECVPKTINFO, (flag<&O::v6, &O::Ip::reports_destination>), ""),
    WORKS(SOL_IPV6, IPV6_RECVORIGDSTADDR, (flag<&O::v6, &O::Ip::reports_original_destination>), ""),
    WORKS(SOL_IPV6, IPV6_RECVHOPLIMIT, (flag<&O::v6, &O::Ip::reports_hop_limit>), ""),
    WORKS(SOL_IPV6, IPV6_RECVTCLASS, (flag<&O::v6, &O::Ip::reports_traffic_class>), ""),
    WORKS(SOL_IPV6, IPV6_RECVERR, (flag<&O::v6, &O::Ip::keeps_errors>),
            "reports unreachable ports"),
    WORKS(SOL_IPV6, IPV6_MTU_DISCOVER,
            (number<Range{0, IPV6_PMTUDISC_OMIT}, &O::v6, &O::Ip::mtu_discovery>), ""),
    WORKS(SOL_IPV6, IPV6_DONTFRAG, flag<&O::dont_fragment>, ""),
    WORKS(SOL_IPV6, IPV6_MTU, ipv6_mtu, "only limits datagrams that must not be fragmented"),
    WORKS(SOL_IPV6, IPV6_FREEBIND, flag<&O::free_bind>, ""),
    WORKS(SOL_IPV6, IPV6_TRANSPARENT, privileged<EPERM>, "needs root"),
    HARMLESS(SOL_IPV6, IPV6_RECVHOPOPTS, flag<&O::reports_hop_options>, no_such_header),
    HARMLESS(SOL_IPV6, IPV6_RECVDSTOPTS, flag<&O::reports_destination_options>, no_such_header),
    HARMLESS(SOL_IPV6, IPV6_RECVRTHDR, flag<&O::reports_routing_header>, no_such_header),
    HARMLESS(SOL_IPV6, IPV6_RECVPATHMTU, flag<&O::reports_path_mtu>,
            "the MTU of a path never changes"),
    HARMLESS(SOL_IPV6, IPV6_MULTICAST_HOPS, (number<Range{0, 255, 1}, &O::v6, &O::Ip::multicast_hop_limit>),
            no_multicast),
    HARMLESS(SOL_IPV6, IPV6_MULTICAST_LOOP, (number<Range{0, 1}, &O::v6, &O::Ip::multicast_loop>),
            no_multicast),
    HARMLESS(SOL_IPV6, IPV6_MULTICAST_ALL, (flag<&O::v6, &O::Ip::multicast_all>), no_multicast),
    HARMLESS(SOL_IPV6, IPV6_MULTICAST_IF, (number<Range{0, 2}, &O::multicast_interface>),
            no_multicast),
    MEMBERSHIP(SOL_IPV6, IPV6_ADD_MEMBERSHIP),
    MEMBERSHIP(SOL_IPV6, IPV6_DROP_MEMBERSHIP),
    MEMBERSHIP(SOL_IPV6, MCAST_JOIN_GROUP),
    MEMBERSHIP(SOL_IPV6, MCAST_LEAVE_GROUP),
    MEMBERSHIP(SOL_IPV6, MCAST_JOIN_SOURCE_GROUP),
    MEMBERSHIP(SOL_IPV6, MCAST_LEAVE_SOURCE_GROUP),
    REFUSED(SOL_IPV6, IPV6_ADDRFORM),
    REFUSED(SOL_IPV6, IPV6_PKTINFO),
    REFUSED(SOL_IPV6, IPV6_HOPOPTS),
    REFUSED(SOL_IPV6, IPV6_DSTOPTS),
    REFUSED(SOL_IPV6, IPV6_RTHDR),
    REFUSED(SOL_IPV6, IPV6_RTHDRDSTOPTS),
    REFUSED(SOL_IPV6, IPV6_PATHMTU),
    REFUSED(SOL_IPV6, IPV6_FLOWINFO),
    REFUSED(SOL_IPV6, IPV6_FLOWINFO_SEND),
    REFUSED(SOL_IPV6, IPV6_FLOWLABEL_MGR),
    REFUSED(SOL_IPV6, IPV6_AUTOFLOWLABEL),
    REFUSED(SOL_IPV6, IPV6_ADDR_PREFERENCES),
    REFUSED(SOL_IPV6, IPV6_MINHOPCOUNT),
    REFUSED(SOL_IPV6, IPV6_UNICAST_IF),
    REFUSED(SOL_IPV6, IPV6_RECVFRAGSIZE),
    REFUSED(SOL_IPV6, IPV6_RECVERR_RFC4884),
    REFUSED(SOL_IPV6, IPV6_JOIN_ANYCAST),
    REFUSED(SOL_IPV6, IPV6_LEAVE_ANYCAST),
    REFUSED(SOL_IPV6, IPV6_2292PKTINFO),
    REFUSED(SOL_IPV6, IPV6_2292HOPOPTS),
    REFUSED(SOL_IPV6, IPV6_2292DSTOPTS),
    REFUSED(SOL_IPV6, IPV6_2292RTHDR),
    REFUSED(SOL_IPV6, IPV6_2292PKTOPTIONS),
    REFUSED(SOL_IPV6, IPV6_2292HOPLIMIT),
    REFUSED(SOL_IPV6, IPV6_IPSEC_POLICY),
    REFUSED(SOL_IPV6, IPV6_XFRM_POLICY),
    WORKS(SOL_TCP, TCP_NODELAY, no_delay, ""),
    WORKS(SOL_TCP, TCP_CORK, flag<&O::cork>, ""),
    WORKS(SOL_TCP, TCP_USER_TIMEOUT, (number<Range{}, &O::user_timeout>), ""),
    WORKS(SOL_TCP, TCP_KEEPIDLE, (number<Range{1, 32767}, &O::keep_idle>), ""),
    WORKS(SOL_TCP, TCP_KEEPINTVL, (number<Range{1, 32767}, &O::keep_interval>), ""),
    WORKS(SOL_TCP, TCP_KEEPCNT, (number<Range{1, 127}, &O::keep_count>), ""),
    WORKS(SOL_TCP, TCP_SYNCNT, syn_count, ""),
    WORKS(SOL_TCP, TCP_LINGER2, fin_timeout, ""),
    WORKS(SOL_TCP, TCP_DEFER_ACCEPT, defer_accept, ""),
    WORKS(SOL_TCP, TCP_MAXSEG, segment_max, ""),
    WORKS(SOL_TCP, TCP_QUICKACK, quick_ack, ""),
    WORKS(SOL_TCP, TCP_NOTSENT_LOWAT, (number<Range{INT_MIN}, &O::unsent_low_water>), ""),
    WORKS(SOL_TCP, TCP_INQ, (number<Range{0, 1}, &O::reports_unread>), ""),
    WORKS(SOL_TCP, TCP_INFO, connection_info,
            "has the state, times, sizes and byte counts; other fields are 0"),
    WORKS(SOL_TCP, TCP_CONGESTION, congestion, "only `cubic`"),
    WORKS(SOL_TCP, TCP_REPAIR, (OptionAccess{&set_fails<EPERM>, &get_constant<0>}), "needs root"),
    HARMLESS(SOL_TCP, TCP_FASTOPEN, (number<Range{}, &O::fast_open_queue>), no_cookies),
    HARMLESS(SOL_TCP, TCP_FASTOPEN_CONNECT, (number<Range{0, 1}, &O::fast_open_connect>),
            no_cookies),
    REFUSED(SOL_TCP, TCP_WINDOW_CLAMP),
    REFUSED(SOL_TCP, TCP_THIN_LINEAR_TIMEOUTS),
    REFUSED(SOL_TCP, TCP_THIN_DUPACK),
    REFUSED(SOL_TCP, TCP_MD5SIG),
    REFUSED(SOL_TCP, TCP_MD5SIG_EXT),
    REFUSED(SOL_TCP, TCP_TIMESTAMP),
    REFUSED(SOL_TCP, TCP_CC_INFO),
    REFUSED(SOL_TCP, TCP_SAVE_SYN),
    REFUSED(SOL_TCP, TCP_SAVED_SYN),
    REFUSED(SOL_TCP, TCP_ULP),
    REFUSED(SOL_TCP, TCP_FASTOPEN_KEY),
    REFUSED(SOL_TCP, TCP_FASTOPEN_NO_COOKIE),
    REFUSED(SOL_TCP, TCP_ZEROCOPY_RECEIVE),
    REFUSED(SOL_TCP, TCP_TX_DELAY),
    WORKS(SOL_UDP, UDP_CORK, flag<&O::cork>, ""),
    WORKS(SOL_UDP, UDP_SEGMENT, (number<Range{0, 65535}, &O::datagram_segment>), ""),
    HARMLESS(SOL_UDP, UDP_GRO, flag<&O::joins_datagrams>,
            "coalescing is optional"),
    REFUSED(SOL_UDP, UDP_ENCAP),
    REFUSED(SOL_UDP, UDP_NO_CHECK6_TX),
    REFUSED(SOL_UDP, UDP_NO_CHECK6_RX),
    HARMLESS(SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, netlink_group, no_changes),
    HARMLESS(SOL_NETLINK, NETLINK_DROP_MEMBERSHIP, netlink_group, no_changes),
    HARMLESS(SOL_NETLINK, NETLINK_NO_ENOBUFS, flag<&O::no_overrun_errors>, "no message is dropped"),
    HARMLESS(SOL_NETLINK, NETLINK_EXT_ACK, flag<&O::extended_ack>, "error messages are optional"),
    HARMLESS(SOL_NETLINK, NETLINK_CAP_ACK, flag<&O::capped_ack>,
            "errors only quote the header anyway"),
    HARMLESS(SOL_NETLINK, NETLINK_GET_STRICT_CHK, flag<&O::strict_check>,
            "a dump may have more than was asked for"),
    REFUSED(SOL_NETLINK, NETLINK_PKTINFO),
    REFUSED(SOL_NETLINK, NETLINK_BROADCAST_ERROR),
    REFUSED(SOL_NETLINK, NETLINK_LISTEN_ALL_NSID),
    REFUSED(SOL_NETLINK, NETLINK_LIST_MEMBERSHIPS),
};
// clang-format on

#undef WORKS
#undef HARMLESS
#undef REFUSED
#undef MEMBERSHIP

bool has_level(const Socket& socket, int level) noexcept {
  if (level == SOL_SOCKET) return true;
  if (!socket.is_internet()) return socket.family == AF_NETLINK && level == SOL_NETLINK;
  return level == (socket.is_tcp() ? SOL_TCP : SOL_UDP) || level == SOL_IP ||
         (level == SOL_IPV6 && socket.family == AF_INET6);
}

const SocketOption* find(int level, int name) noexcept {
  const SocketOption* const found = std::ranges::find_if(
      table, [&](const SocketOption& each) { return each.name == name && each.level == level; });
  return found == std::end(table) ? nullptr : found;
}

// The error for an option that cannot be used in this direction.
std::int64_t lack_of(Socket& socket, const SocketOption* row) noexcept {
  if (row == nullptr || row->status != Status::refused) return -ENOPROTOOPT;
  return socket.refuse(ENOPROTOOPT, row->text);
}

// Options of IPv4 also take a single byte.
std::optional<int> number_in(std::span<const std::byte> value, int level) noexcept {
  int found = 0;
  if (value.size() >= sizeof found) {
    std::memcpy(&found, value.data(), sizeof found);
    return found;
  }
  if (level != SOL_IP) return std::nullopt;
  return value.empty() ? 0 : std::to_integer<int>(value.front());
}

}  // namespace
}  // namespace option

std::span<const SocketOption> socket_options() noexcept { return option::table; }

std::int64_t set_option(Socket& socket, int level, int name, std::span<const std::byte> value) {
  if (!option::has_level(socket, level))
    return socket.family == AF_UNIX ? -EOPNOTSUPP : -ENOPROTOOPT;
  const SocketOption* const row = option::find(level, name);
  if (row == nullptr || row->access.set == nullptr) return option::lack_of(socket, row);
  const std::int64_t result = row->access.set(socket, {value, option::number_in(value, level)});
  if (result != 0) return result;
  socket.options_changed();
  if ((level == SOL_SOCKET && name == SO_SNDBUF) || (level == SOL_TCP && name == TCP_NOTSENT_LOWAT))
    socket.send_limit_changed();
  return 0;
}

OptionOutput get_option(Socket& socket, int level, int name, std::size_t room) {
  if (!option::has_level(socket, level)) {
    const bool is_strict = socket.family == AF_UNIX || socket.family == AF_INET;
    return std::unexpected(is_strict ? -EOPNOTSUPP : -ENOPROTOOPT);
  }
  const SocketOption* const row = option::find(level, name);
  if (row == nullptr || row->access.get == nullptr)
    return std::unexpected(option::lack_of(socket, row));
  OptionOutput value = row->access.get(socket);
  if (!value) return value;
  const bool fits_byte = level == SOL_IP && room > 0 && room < sizeof(int) &&
                         static_cast<unsigned>(option::number_in(*value, level).value_or(0)) < 256;
  value->resize(std::min(value->size(), fits_byte ? 1 : room));
  return value;
}

}  // namespace piccolo::posix
