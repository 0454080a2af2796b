#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/sendfile.h>
#include <sys/socket.h>

#include <cstdint>
#include <vector>

#include "subject.hpp"

namespace {

long read_option(int socket, int level, int name) {
  int value = 0;
  socklen_t size = sizeof value;
  const int result = getsockopt(socket, level, name, &value, &size);
  return result < 0 ? result : value;
}

void set(int socket, int level, int name, int value) {
  if (setsockopt(socket, level, name, &value, sizeof value) < 0) show("setsockopt", -1);
}

sockaddr_in bind_to_loopback(int socket, int port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  show("bind", bind(socket, reinterpret_cast<sockaddr*>(&address), sizeof address));
  socklen_t size = sizeof address;
  getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size);
  return address;
}

void defaults() {
  const int tcp = socket(AF_INET, SOCK_STREAM, 0);
  show("TCP_KEEPIDLE", read_option(tcp, IPPROTO_TCP, TCP_KEEPIDLE));
  show("TCP_KEEPCNT", read_option(tcp, IPPROTO_TCP, TCP_KEEPCNT));
  show("IP_TTL", read_option(tcp, IPPROTO_IP, IP_TTL));
  show("SO_PROTOCOL", read_option(tcp, SOL_SOCKET, SO_PROTOCOL));
  show("SO_ACCEPTCONN", read_option(tcp, SOL_SOCKET, SO_ACCEPTCONN));
  bind_to_loopback(tcp, 0);
  listen(tcp, 1);
  show("after listen", read_option(tcp, SOL_SOCKET, SO_ACCEPTCONN));
  set(tcp, SOL_SOCKET, SO_RCVBUF, 5000);
  show("SO_RCVBUF", read_option(tcp, SOL_SOCKET, SO_RCVBUF));
  show("no such option", read_option(tcp, IPPROTO_TCP, 999));
  const int udp = socket(AF_INET, SOCK_DGRAM, 0);
  show("TCP_NODELAY of UDP", read_option(udp, IPPROTO_TCP, TCP_NODELAY));
  show("TCP_NODELAY of a Unix socket",
       read_option(socket(AF_UNIX, SOCK_STREAM, 0), IPPROTO_TCP, TCP_NODELAY));
}

void connection_info() {
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address = bind_to_loopback(listener, 0);
  listen(listener, 1);
  const int client = socket(AF_INET, SOCK_STREAM, 0);
  connect(client, reinterpret_cast<sockaddr*>(&address), sizeof address);
  tcp_info info{};
  socklen_t size = sizeof info;
  show("TCP_INFO", getsockopt(client, IPPROTO_TCP, TCP_INFO, &info, &size));
  show("established", info.tcpi_state == TCP_ESTABLISHED);
  show("has a round trip", info.tcpi_rtt > 0);
  const int copy = dup2(client, 500);
  show("close_range", close_range(500, 600, 0));
  show("closed", fcntl(copy, F_GETFD));
}

void shared_port() {
  const int first = socket(AF_INET, SOCK_STREAM, 0);
  const int second = socket(AF_INET, SOCK_STREAM, 0);
  const int third = socket(AF_INET, SOCK_STREAM, 0);
  set(first, SOL_SOCKET, SO_REUSEPORT, 1);
  set(second, SOL_SOCKET, SO_REUSEPORT, 1);
  const int port = ntohs(bind_to_loopback(first, 0).sin_port);
  bind_to_loopback(second, port);
  bind_to_loopback(third, port);
}

void packet_info() {
  const int receiver = socket(AF_INET, SOCK_DGRAM, 0);
  set(receiver, IPPROTO_IP, IP_PKTINFO, 1);
  sockaddr_in to = bind_to_loopback(receiver, 0);
  const int sender = socket(AF_INET, SOCK_DGRAM, 0);
  char letter = 'x';
  iovec part{&letter, 1};
  alignas(cmsghdr) std::array<char, 100> control{};
  msghdr message{};
  message.msg_name = &to;
  message.msg_namelen = sizeof to;
  message.msg_iov = &part;
  message.msg_iovlen = 1;
  message.msg_control = control.data();
  message.msg_controllen = CMSG_SPACE(sizeof(in_pktinfo));
  cmsghdr* const header = CMSG_FIRSTHDR(&message);
  *header = {CMSG_LEN(sizeof(in_pktinfo)), IPPROTO_IP, IP_PKTINFO};
  in_pktinfo from{};
  from.ipi_spec_dst.s_addr = htonl(INADDR_LOOPBACK + 1);
  std::memcpy(CMSG_DATA(header), &from, sizeof from);
  show("sendmsg from 127.0.0.2", sendmsg(sender, &message, 0));
  show("recvmsg", recvmsg(receiver, &message, 0));
  show("from 127.0.0.2", ntohl(to.sin_addr.s_addr) == INADDR_LOOPBACK + 1);
  show("type", header->cmsg_type);
  std::memcpy(&from, CMSG_DATA(header), sizeof from);
  show("interface", from.ipi_ifindex);
  show("to 127.0.0.1", ntohl(from.ipi_addr.s_addr) == INADDR_LOOPBACK);
}

void whole_messages() {
  std::array<int, 2> pair{};
  socketpair(AF_UNIX, SOCK_STREAM, 0, pair.data());
  const timeval soon{0, 20'000};
  setsockopt(pair[1], SOL_SOCKET, SO_RCVTIMEO, &soon, sizeof soon);
  setsockopt(pair[0], SOL_SOCKET, SO_SNDTIMEO, &soon, sizeof soon);
  write(pair[0], "abc", 3);
  std::array<char, 8> buffer{};
  show("MSG_WAITALL until the time is over", recv(pair[1], buffer.data(), 5, MSG_WAITALL));
  show("and again", recv(pair[1], buffer.data(), 5, MSG_WAITALL));
  write(pair[0], "abcdef", 6);
  show("MSG_WAITALL", recv(pair[1], buffer.data(), 5, MSG_WAITALL));
  const std::vector<char> much(10'000'000);
  const ssize_t sent = write(pair[0], much.data(), much.size());
  show("part of a write", sent > 0 && sent < 10'000'000);
  show("write until the time is over", write(pair[0], "x", 1));
  socketpair(AF_UNIX, SOCK_DGRAM, 0, pair.data());
  std::array<iovec, 3> parts{{{&buffer[0], 2}, {&buffer[2], 2}, {&buffer[4], 2}}};
  std::array<mmsghdr, 3> messages{};
  for (std::size_t i = 0; i < messages.size(); ++i) {
    messages[i].msg_hdr.msg_iov = &parts[i];
    messages[i].msg_hdr.msg_iovlen = 1;
  }
  show("sendmmsg", sendmmsg(pair[0], messages.data(), 2, 0));
  show("recvmmsg", recvmmsg(pair[1], messages.data(), 3, MSG_WAITFORONE, nullptr));
  show("length", messages[1].msg_len);
}

void socket_copies() {
  const int file = open("f", O_RDWR | O_CREAT, 0600);
  write(file, "0123456789", 10);
  std::array<int, 2> ends{};
  pipe(ends.data());
  off_t offset = 2;
  show("sendfile", sendfile(ends[1], file, &offset, 3));
  show("offset", offset);
  show("content", read_all(ends[0]));
  lseek(file, 8, SEEK_SET);
  show("sendfile to the end", sendfile(ends[1], file, nullptr, 100));
  show("position", lseek(file, 0, SEEK_CUR));
  std::array<int, 2> pair{};
  socketpair(AF_UNIX, SOCK_STREAM, 0, pair.data());
  show("splice to a socket", splice(ends[0], nullptr, pair[0], nullptr, 100, 0));
  show("content", read_all(pair[1]));
  write(pair[0], "back", 4);
  show("splice from a socket", splice(pair[1], nullptr, ends[1], nullptr, 2, 0));
  show("content", read_all(ends[0]));
  show("the rest", read_all(pair[1]));
  show("splice without a pipe", splice(pair[0], nullptr, pair[1], nullptr, 1, 0));
  show("splice nothing", splice(ends[0], nullptr, pair[1], nullptr, 1, SPLICE_F_NONBLOCK));
  off64_t from = 1;
  show("splice from a file", splice(file, &from, ends[1], nullptr, 3, 0));
  show("content", read_all(ends[0]));
  unlink("f");
}

}  // namespace

void socket_options() {
  defaults();
  connection_info();
  shared_port();
  packet_info();
  whole_messages();
  socket_copies();
}
