// The control messages that a program receives, in the order of Linux.

#include <ctime>

// It needs `timespec`.
#include <linux/errqueue.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netinet/ip_icmp.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <cstring>
#include <vector>

#include "calls/sockets/control_messages.hpp"
#include "files/times.hpp"

namespace piccolo::posix {
namespace {

// Collects control messages as long as the program has room for them: put_cmsg().
class ControlWriter {
 public:
  explicit ControlWriter(std::size_t room) noexcept : room_(room) {}

  std::size_t room_for_data() const noexcept { return left() - std::min(left(), CMSG_LEN(0)); }
  void add_bytes(int level, int type, std::span<const std::byte> data) {
    was_cut = was_cut || left() < CMSG_LEN(data.size());
    if (left() < CMSG_LEN(0)) return;
    const auto part = data.first(std::min(data.size(), room_for_data()));
    cmsghdr header{};
    header.cmsg_len = CMSG_LEN(part.size());
    header.cmsg_level = level;
    header.cmsg_type = type;
    const std::size_t begin = bytes.size();
    bytes.resize(std::min(room_, begin + CMSG_SPACE(part.size())));
    std::memcpy(bytes.data() + begin, &header, sizeof header);
    std::ranges::copy(part, std::span(bytes).subspan(begin + CMSG_LEN(0)).begin());
  }
  template <class T>
  void add(int level, int type, const T& value) {
    add_bytes(level, type, std::as_bytes(std::span(&value, 1)));
  }

  std::vector<std::byte> bytes;
  bool was_cut = false;

 private:
  std::size_t left() const noexcept { return room_ - bytes.size(); }

  const std::size_t room_;
};

void write_time(const Call& call, const Socket& socket, const Message& from, ControlWriter& to) {
  const int type = socket.options.timestamps;
  if (type == 0 || (socket.family == AF_UNIX && socket.type == SOCK_STREAM)) return;
  const WallTime at = from.time ? *from.time : call.process.env.clock.wall_now();
  timespec time = to_timespec(at.time_since_epoch());
  if (type == SO_TIMESTAMP_OLD || type == SO_TIMESTAMP_NEW) time.tv_nsec /= 1000;  // a `timeval`
  to.add(SOL_SOCKET, type, time);
}

// Where a datagram has arrived, and the marks of its packet.
void write_arrival(const Socket& socket, const Message& from, ControlWriter& to) {
  const Endpoint& local = *from.local;
  const int interface = local.address.is_loopback() ? 1 : 2;
  const SocketOptions::Ip& v4 = socket.options.v4;
  const SocketOptions::Ip& v6 = socket.options.v6;
  if (socket.options.reports_drops != 0 && from.dropped > 0)
    to.add(SOL_SOCKET, SO_RXQ_OVFL, from.dropped);
  const sockaddr_in6 as_v6 = *address_for(local, AF_INET6).as<sockaddr_in6>();
  if (v6.reports_destination != 0)
    to.add(SOL_IPV6, IPV6_PKTINFO, in6_pktinfo{as_v6.sin6_addr, static_cast<unsigned>(interface)});
  if (!local.address.is_v4()) {
    if (v6.reports_hop_limit != 0) to.add(SOL_IPV6, IPV6_HOPLIMIT, *from.v6.hop_limit);
    if (v6.reports_traffic_class != 0) to.add(SOL_IPV6, IPV6_TCLASS, *from.v6.traffic_class);
    if (v6.reports_original_destination != 0) to.add(SOL_IPV6, IPV6_ORIGDSTADDR, as_v6);
    return;
  }
  const sockaddr_in as_v4 = *address_for(local, AF_INET).as<sockaddr_in>();
  if (v4.reports_destination != 0)
    to.add(SOL_IP, IP_PKTINFO, in_pktinfo{interface, as_v4.sin_addr, as_v4.sin_addr});
  if (v4.reports_hop_limit != 0) to.add(SOL_IP, IP_TTL, *from.v4.hop_limit);
  if (v4.reports_traffic_class != 0)
    to.add(SOL_IP, IP_TOS, static_cast<std::uint8_t>(*from.v4.traffic_class));
  if (v4.reports_original_destination != 0) to.add(SOL_IP, IP_ORIGDSTADDR, as_v4);
}

// The error, and then the address of the host that has reported it.
void write_unreachable(const Socket& socket, const IpAddress& host, ControlWriter& to) {
  sock_extended_err error{};
  error.ee_errno = ECONNREFUSED;
  error.ee_origin = host.is_v4() ? SO_EE_ORIGIN_ICMP : SO_EE_ORIGIN_ICMP6;
  error.ee_type = host.is_v4() ? ICMP_DEST_UNREACH : ICMP6_DST_UNREACH;
  error.ee_code = host.is_v4() ? ICMP_PORT_UNREACH : ICMP6_DST_UNREACH_NOPORT;
  const SocketAddress offender = address_for(Endpoint(host, 0), socket.family);
  std::vector<std::byte> data(sizeof error + offender.bytes().size());
  std::memcpy(data.data(), &error, sizeof error);
  std::ranges::copy(offender.bytes(), data.begin() + sizeof error);
  if (socket.family == AF_INET) return to.add_bytes(SOL_IP, IP_RECVERR, data);
  to.add_bytes(SOL_IPV6, IPV6_RECVERR, data);
}

// Files that do not fit are closed.
void write_files(const Call& call, const std::vector<FilePtr>& files, bool close_on_exec,
                 ControlWriter& to) {
  std::vector<int> descriptors;
  for (const FilePtr& each : files) {
    if ((descriptors.size() + 1) * sizeof(int) > to.room_for_data()) break;
    const int descriptor = call.process.files.add(each, close_on_exec);
    if (descriptor < 0) break;
    descriptors.push_back(descriptor);
  }
  if (!descriptors.empty())
    to.add_bytes(SOL_SOCKET, SCM_RIGHTS, std::as_bytes(std::span(descriptors)));
  if (descriptors.size() < files.size()) to.was_cut = true;
}

}  // namespace

SysResult write_control(const Call& call, const Socket& socket, const Message& from, int how,
                        msghdr& header) {
  constexpr ucred unknown_sender{0, 65534, 65534};  // kernel.overflowuid
  constexpr ucred kernel{0, 0, 0};
  ControlWriter writer(header.msg_control == nullptr ? 0 : header.msg_controllen);
  write_time(call, socket, from, writer);
  if (from.local) write_arrival(socket, from, writer);
  if (from.unreachable) write_unreachable(socket, from.unreachable->address, writer);
  if (from.unread_bytes) writer.add(SOL_TCP, TCP_CM_INQ, *from.unread_bytes);
  if (!socket.is_internet() && socket.options.pass_credentials != 0) {
    writer.add(SOL_SOCKET, SCM_CREDENTIALS,
               from.sender.value_or(socket.family == AF_UNIX ? unknown_sender : kernel));
  }
  write_files(call, from.files, (how & MSG_CMSG_CLOEXEC) != 0, writer);
  header.msg_controllen = writer.bytes.size();
  if (writer.was_cut) header.msg_flags |= MSG_CTRUNC;
  const auto to = reinterpret_cast<std::uint64_t>(header.msg_control);
  return writer.bytes.empty() || call.process.write(to, writer.bytes) ? 0 : -EFAULT;
}

}  // namespace piccolo::posix
