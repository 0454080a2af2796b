// /proc/net. Its tables have the sockets that a process of the host has a descriptor for.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <netinet/tcp.h>
#include <sys/un.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <string>

#include "piccolo/net_sim/host_state.hpp"
#include "proc/directories.hpp"
#include "process/process.hpp"
#include "process/process_table.hpp"
#include "sockets/interfaces.hpp"
#include "sockets/tcp_socket.hpp"

namespace piccolo::posix {
namespace {

// By the numbers of their inodes.
std::multimap<ino_t, Socket*> open_sockets(Env& env, int family) {
  std::multimap<ino_t, Socket*> found;
  for (const auto& [id, process] : host_state<ProcessTable>(env)->processes()) {
    for (const int descriptor : process->files.all_open()) {
      auto* const socket = dynamic_cast<Socket*>(process->files.find(descriptor));
      struct stat about{};
      if (socket == nullptr || socket->family != family || socket->status(about) < 0) continue;
      const auto [first, last] = found.equal_range(about.st_ino);
      if (std::none_of(first, last, [socket](const auto& each) { return each.second == socket; }))
        found.emplace(about.st_ino, socket);
    }
  }
  return found;
}

// Linux prints each four bytes of an address as a number of this machine.
std::string in_hexadecimal(const SocketAddress& address, int family) {
  if (family == AF_INET) {
    const auto v4 = address.as<sockaddr_in>().value_or(sockaddr_in{});
    return fmt::format("{:08X}:{:04X}", v4.sin_addr.s_addr, ntohs(v4.sin_port));
  }
  const auto v6 = address.as<sockaddr_in6>().value_or(sockaddr_in6{});
  return fmt::format("{:08X}:{:04X}", fmt::join(v6.sin6_addr.s6_addr32, ""), ntohs(v6.sin6_port));
}

Node socket_table(std::string name, int family, int type) {
  return variable_node(std::move(name), [=](Env& env) {
    std::string text =
        family == AF_INET
            ? "  sl  local_address rem_address   "
            : "  sl  local_address                         remote_address                        ";
    text += "st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n";
    int slot = 0;
    for (const auto& [inode, socket] : open_sockets(env, family)) {
      const std::string local = in_hexadecimal(socket->local(), family);
      const int state = socket->is_tcp()           ? static_cast<TcpSocket*>(socket)->state()
                        : socket->remote().empty() ? TCP_CLOSE
                                                   : TCP_ESTABLISHED;
      if (socket->type != type || local.ends_with(":0000") ||
          (type == SOCK_STREAM && state == TCP_CLOSE))
        continue;
      text += fmt::format(
          "{:4}: {} {} {:02X} {:08X}:{:08X} 00:00000000 00000000 {:5}        0 {} 1 "
          "0000000000000000 100 0 0 10 0\n",
          slot++, local, in_hexadecimal(socket->remote(), family), state,
          std::max<std::int64_t>(socket->unsent_bytes(), 0),
          std::max<std::int64_t>(socket->unread_bytes(), 0), default_user, inode);
    }
    return text;
  });
}

std::string unix_socket_table(Env& env) {
  std::string text = "Num       RefCount Protocol Flags    Type St Inode Path\n";
  for (const auto& [inode, socket] : open_sockets(env, AF_UNIX)) {
    text += fmt::format("0000000000000000: 00000002 00000000 {:08X} {:04X} {:02X} {:5}",
                        socket->is_listening() ? 0x10000 : 0, socket->type,
                        socket->remote().empty() ? 1 : 3, inode);
    const SocketAddress local = socket->local();
    const auto bytes =
        local.bytes().subspan(std::min(local.bytes().size(), offsetof(sockaddr_un, sun_path)));
    std::string path(reinterpret_cast<const char*>(bytes.data()), bytes.size());
    if (!path.starts_with('\0')) path.resize(std::strlen(path.c_str()));
    std::ranges::replace(path, '\0', '@');
    text += path.empty() ? "\n" : ' ' + path + '\n';
  }
  return text;
}

std::string device_table(Env& env) {
  std::string text =
      "Inter-|   Receive                                                |  Transmit\n"
      " face |bytes    packets errs drop fifo frame compressed multicast|"
      "bytes    packets errs drop fifo colls carrier compressed\n";
  for (const Interface& each : interfaces_of(env.network)) {
    text += fmt::format(
        "{:>6}:       0       0    0    0    0     0          0         0"
        "        0       0    0    0    0     0       0          0\n",
        each.name);
  }
  return text;
}

std::string ipv6_address_table(Env& env) {
  std::string text;
  for (const Interface& interface : interfaces_of(env.network)) {
    for (const InterfaceAddress& each : interface.addresses) {
      if (each.address.is_v4()) continue;
      text += fmt::format("{:02x} {:02x} {:02x} {:02x} 80 {:>8}\n",
                          fmt::join(each.address.bytes(), ""), interface.index, each.prefix_bits,
                          interface.is_loopback() ? 0x10 : 0, interface.name);
    }
  }
  return text;
}

std::string route_table(Env& env) {
  const auto as_number = [](const piccolo::Address& address) {
    std::uint32_t number = 0;
    std::memcpy(&number, address.bytes().data(), sizeof number);
    return number;
  };
  std::string text =
      "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n";
  for (const Interface& interface : interfaces_of(env.network)) {
    for (const InterfaceAddress& each : interface.addresses) {
      if (interface.is_loopback() || !each.address.is_v4()) continue;
      text += fmt::format("{}\t{:08X}\t00000000\t0001\t0\t0\t0\t{:08X}\t0\t0\t0\n", interface.name,
                          as_number(each.network()), as_number(each.mask()));
    }
  }
  return text;
}

}  // namespace

Nodes list_proc_net(const Caller& /*caller*/) {
  return {
      variable_node("dev", &device_table),         variable_node("if_inet6", &ipv6_address_table),
      variable_node("route", &route_table),        socket_table("tcp", AF_INET, SOCK_STREAM),
      socket_table("tcp6", AF_INET6, SOCK_STREAM), socket_table("udp", AF_INET, SOCK_DGRAM),
      socket_table("udp6", AF_INET6, SOCK_DGRAM),  variable_node("unix", &unix_socket_table)};
}

}  // namespace piccolo::posix
