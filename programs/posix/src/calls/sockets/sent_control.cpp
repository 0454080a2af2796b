// The control messages that a program sends.

#include <netinet/in.h>
#include <netinet/udp.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <vector>

#include "calls/sockets/control_messages.hpp"
#include "calls/sockets/socket_arguments.hpp"

namespace piccolo::posix {
namespace {

struct Control {
  int type = 0;
  std::span<const std::byte> data;

  // Empty unless the data has exactly this size.
  template <class T>
  std::optional<T> as() const noexcept {
    if (data.size() != sizeof(T)) return std::nullopt;
    T value{};
    std::memcpy(&value, data.data(), sizeof value);
    return value;
  }
};

SysResult read_files(const Call& call, std::span<const std::byte> data, Message& into) {
  constexpr std::size_t files_max = 253;  // SCM_MAX_FD
  if (into.files.size() + data.size() / sizeof(int) > files_max) return -EINVAL;
  for (; data.size() >= sizeof(int); data = data.subspan(sizeof(int))) {
    const int descriptor = *Control{SCM_RIGHTS, data.first(sizeof(int))}.as<int>();
    if (call.process.files.find(descriptor) == nullptr) return -EBADF;
    into.files.push_back(call.process.files.share(descriptor));
  }
  return 0;
}

// __scm_send()
SysResult read_unix_control(const Call& call, const Control& control, Message& into) {
  if (control.type == SCM_RIGHTS) return read_files(call, control.data, into);
  const std::optional<ucred> claimed = control.as<ucred>();
  if (control.type != SCM_CREDENTIALS || !claimed) return -EINVAL;
  if (claimed->uid == static_cast<uid_t>(-1) || claimed->gid == static_cast<gid_t>(-1))
    return -EINVAL;
  const Credentials& own = call.process.credentials();
  into.has_explicit_sender = true;
  const bool is_allowed = claimed->pid == call.process.id &&
                          (own.user.has(claimed->uid) || own.can(CAP_SETUID)) &&
                          (own.group.has(claimed->gid) || own.can(CAP_SETGID));
  if (is_allowed) into.sender = claimed;
  return is_allowed ? 0 : -EPERM;
}

// __sock_cmsg_send()
SysResult read_socket_control(const Call& call, const Socket& socket, const Control& control) {
  if (control.type == SCM_RIGHTS || control.type == SCM_CREDENTIALS) return 0;  // as Linux does
  if (control.type == SO_TIMESTAMPING) return call.refuse(EINVAL, "SO_TIMESTAMPING");
  return control.type == SO_MARK && !socket.is_tcp() ? -EPERM : -EINVAL;
}

// Interfaces follow from the addresses, so the index is only checked.
SysResult use_source(const IpAddress& address, unsigned interface, Message& into) {
  if (interface > 2) return -ENODEV;
  if (!address.is_unspecified()) into.local = Endpoint(address, 0);
  return 0;
}

// ip_cmsg_send()
SysResult read_ip_control(const Call& call, const Control& control, Message& into) {
  std::optional<int> number = control.as<int>();
  switch (control.type) {
    case IP_PKTINFO: {
      const std::optional<in_pktinfo> info = control.as<in_pktinfo>();
      if (!info) return -EINVAL;
      const auto interface = static_cast<unsigned>(info->ipi_ifindex);
      return use_source(address_from(info->ipi_spec_dst), interface, into);
    }
    case IP_TTL:
      into.v4.hop_limit = number;
      return number >= 1 && number <= 255 ? 0 : -EINVAL;
    case IP_TOS:
      if (!number) number = control.as<std::uint8_t>();
      into.v4.traffic_class = number;
      return number >= 0 && number <= 255 ? 0 : -EINVAL;
    case IP_RETOPTS:
      return control.data.empty() ? 0 : call.refuse(EINVAL, "IP_RETOPTS");
    default:
      return -EINVAL;
  }
}

// ip6_datagram_send_ctl()
SysResult read_ipv6_control(const Call& call, const Control& control, Message& into) {
  constexpr int flow_info = 11;  // IPV6_FLOWINFO
  constexpr std::array not_simulated{IPV6_HOPOPTS,      IPV6_DSTOPTS,     IPV6_RTHDR,
                                     IPV6_RTHDRDSTOPTS, IPV6_2292PKTINFO, IPV6_2292HOPLIMIT,
                                     flow_info};
  const std::optional<int> number = control.as<int>();
  switch (control.type) {
    case IPV6_PKTINFO: {
      if (control.data.size() < sizeof(in6_pktinfo)) return -EINVAL;
      const auto info = Control{0, control.data.first(sizeof(in6_pktinfo))}.as<in6_pktinfo>();
      return use_source(address_from(info->ipi6_addr), info->ipi6_ifindex, into);
    }
    case IPV6_HOPLIMIT:
    case IPV6_TCLASS:
      if (!(number >= -1 && number <= 255)) return -EINVAL;
      (control.type == IPV6_TCLASS ? into.v6.traffic_class : into.v6.hop_limit) =
          number == -1 ? std::nullopt : number;
      return 0;
    case IPV6_DONTFRAG:
      into.dont_fragment = number;
      return number == 0 || number == 1 ? 0 : -EINVAL;
    default:
      if (std::ranges::find(not_simulated, control.type) == not_simulated.end()) return -EINVAL;
      return call.refuse(EINVAL, "IPv6 extension headers and flow labels");
  }
}

// Each protocol skips the levels that it does not know.
SysResult read_one_control(const Call& call, const Socket& socket, int level,
                           const Control& control, Message& into) {
  if (level == SOL_SOCKET) {
    if (socket.is_internet()) return read_socket_control(call, socket, control);
    return read_unix_control(call, control, into);
  }
  if (!socket.is_internet() || socket.is_tcp()) return 0;
  if (level == SOL_IP) return read_ip_control(call, control, into);
  if (level == SOL_IPV6 && socket.family == AF_INET6) return read_ipv6_control(call, control, into);
  if (level != SOL_UDP) return 0;
  into.segment_bytes = control.as<std::uint16_t>();
  return control.type == UDP_SEGMENT && into.segment_bytes ? 0 : -EINVAL;
}

}  // namespace

SysResult read_control(const Call& call, const Socket& socket, const msghdr& header,
                       Message& into) {
  constexpr std::size_t most = 20 << 10U;  // net.core.optmem_max
  if (header.msg_controllen == 0) return 0;
  if (header.msg_controllen >= most) return -ENOBUFS;
  std::vector<std::byte> bytes(header.msg_controllen);
  if (!call.process.read(bytes, reinterpret_cast<std::uint64_t>(header.msg_control)))
    return -EFAULT;
  std::span<const std::byte> rest = bytes;
  while (rest.size() >= sizeof(cmsghdr)) {
    cmsghdr each{};
    std::memcpy(&each, rest.data(), sizeof each);
    if (each.cmsg_len < CMSG_LEN(0) || each.cmsg_len > rest.size()) return -EINVAL;
    const Control control{each.cmsg_type, rest.subspan(CMSG_LEN(0), each.cmsg_len - CMSG_LEN(0))};
    const SysResult error = read_one_control(call, socket, each.cmsg_level, control, into);
    if (error < 0) return error;
    rest = rest.subspan(std::min(rest.size(), CMSG_ALIGN(each.cmsg_len)));
  }
  return 0;
}

}  // namespace piccolo::posix
