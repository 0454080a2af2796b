#include "sockets/udp_socket.hpp"

#include <netinet/in.h>

#include <algorithm>
#include <deque>
#include <utility>
#include <vector>

#include "files/error_number.hpp"
#include "fs/mounts.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/task.hpp"
#include "sockets/internet_socket.hpp"
#include "sockets/name_server.hpp"

namespace piccolo::posix {
namespace {

class UdpSocket final : public InternetSocket, public std::enable_shared_from_this<UdpSocket> {
 public:
  UdpSocket(Env& env, Scope& background, int of_family, int status_flags)
      : InternetSocket(env, of_family, SOCK_DGRAM, status_flags), background_(background) {}

  std::int64_t connect(const SocketAddress& remote) override;
  std::int64_t disconnect() override;
  std::int64_t receive(std::span<std::byte> into, int how, Message& message) override;
  std::int64_t send(std::span<const std::byte> data, int how, const Message& message) override;
  std::int64_t shutdown(int how) override;
  std::int64_t unread_bytes() override;
  std::int64_t unsent_bytes() override {
    return corked_ ? static_cast<std::int64_t>(corked_->bytes.size()) : 0;
  }
  int ready() override;
  int take_error() override {
    return socket_.is_open() ? static_cast<int>(-error_number(sockets::take_error(socket_))) : 0;
  }
  void options_changed() override;

 private:
  // Where and how a datagram is sent.
  struct Route {
    Endpoint to;
    bool is_to_peer = false;
    std::optional<IpAddress> from;
    PacketMarks marks;
    std::size_t segment_bytes = 0;  // 0: one datagram
    std::size_t bytes_max = 0;      // of each datagram
  };
  struct Corked {
    Route route;
    std::vector<std::byte> bytes;
  };
  struct Held {
    std::vector<std::byte> bytes;
    Message message;
  };

  std::int64_t bind_to(const Endpoint& local, const BindSettings& how) override;
  Endpoint local_endpoint() const override {
    return socket_.is_open() ? socket_.local_endpoint() : requested_;
  }
  std::optional<Endpoint> remote_endpoint() const override {
    return socket_.is_open() ? socket_.remote_endpoint() : std::nullopt;
  }
  void happened(Cause cause) noexcept override {
    watchers.notify(cause == Cause::input ? input_events : POLLERR);
  }
  std::int64_t bind_if_needed() {
    return socket_.is_open() ? 0 : bind_to(requested_, bind_settings());
  }
  OrErrno<Endpoint> checked_target(const SocketAddress& address, int as_family);
  OrErrno<Route> route_of(const Message& message);
  std::int64_t transmit(const Route& route, std::span<const std::byte> data);
  std::int64_t uncork();
  std::optional<std::int64_t> receive_from_network(std::span<std::byte> into, bool peeks,
                                                   Message& message);
  std::int64_t receive_held(std::span<std::byte> into, bool peeks, Message& message);
  std::int64_t receive_error(std::span<std::byte> into, Message& message);

  void ask_name_server(std::span<const std::byte> data);
  static Task<void> look_up(Env& env, std::weak_ptr<UdpSocket> asking, NameQuestion question);
  void add_answer(std::vector<std::byte> answer);

  Scope& background_;
  DatagramSocket socket_;
  std::optional<Corked> corked_;
  bool was_corked_ = false;  // by the option
  // The datagrams that `socket_` does not have: answers of the name server, and those that arrived
  // at a port that the socket has given up.
  std::deque<Held> held_;
};

std::int64_t copy_datagram(std::span<const std::byte> from, std::span<std::byte> into) noexcept {
  const std::size_t count = std::min(from.size(), into.size());
  std::copy_n(from.begin(), count, into.begin());
  return static_cast<std::int64_t>(count);
}

std::int64_t UdpSocket::bind_to(const Endpoint& local, const BindSettings& how) {
  Result<DatagramSocket> bound = sockets::bind_datagram(env_.network, local, how);
  if (!bound) return error_number(bound.error());
  socket_ = std::move(*bound);
  sockets::watch(socket_, this);
  options_changed();
  return 0;
}

void UdpSocket::options_changed() {
  if (std::exchange(was_corked_, options.cork != 0) && options.cork == 0 && corked_) uncork();
  if (!socket_.is_open()) return;
  DatagramSettings how;
  how.sharing = sharing();
  if (options.receive_buffer > 0)
    how.receive_buffer = static_cast<std::uint32_t>(options.receive_buffer);
  how.keeps_errors_v4 = options.v4.keeps_errors != 0;
  how.keeps_errors_v6 = options.v6.keeps_errors != 0;
  sockets::configure(socket_, how);
}

OrErrno<Endpoint> UdpSocket::checked_target(const SocketAddress& address, int as_family) {
  const std::optional<Endpoint> target = endpoint_from(address, as_family);
  if (!target) return std::unexpected(-EINVAL);
  if (address.family() != as_family && address.family() != AF_UNSPEC)
    return std::unexpected(-EAFNOSUPPORT);
  if (is_multicast(target->address))
    return std::unexpected(refuse(ENETUNREACH, "multicast address"));
  if (!is_broadcast(target->address)) return *target;
  return std::unexpected(options.broadcast == 0 ? -EACCES
                                                : refuse(ENETUNREACH, "broadcast address"));
}

std::int64_t UdpSocket::connect(const SocketAddress& remote) {
  if (const std::int64_t error = bind_if_needed(); error < 0) return error;
  const bool names_v4 = remote.family() == AF_INET;
  if (names_v4 && options.ipv6_only != 0) return -EAFNOSUPPORT;
  const OrErrno<Endpoint> target = checked_target(remote, names_v4 ? AF_INET : family);
  if (!target) return target.error();
  const Result<void> connected = sockets::connect(socket_, *target);
  return connected ? 0 : error_number(connected.error());
}

// __udp_disconnect(): the socket only keeps a port that the program has named.
std::int64_t UdpSocket::disconnect() {
  if (requested_.port == 0) {
    take_error();  // it would hide the datagrams
    while (const auto size = socket_.is_open() ? sockets::next_size(socket_) : std::nullopt) {
      Held& datagram = held_.emplace_back();
      datagram.bytes.resize(*size);
      receive_from_network(datagram.bytes, false, datagram.message);
    }
    socket_.close();
    corked_.reset();
  } else {
    sockets::disconnect(socket_);
  }
  return 0;
}

std::int64_t UdpSocket::shutdown(int how) {
  if (how < SHUT_RD || how > SHUT_RDWR) return -EINVAL;
  note_shutdown(how);
  watchers.notify();
  return remote_endpoint() ? 0 : -ENOTCONN;
}

// ---- sending ----

OrErrno<UdpSocket::Route> UdpSocket::route_of(const Message& message) {
  Route route;
  const int named = message.peer.family();
  route.is_to_peer = message.peer.empty() || (family == AF_INET6 && named == AF_UNSPEC);
  if (route.is_to_peer) {
    if (!remote_endpoint()) return std::unexpected(-EDESTADDRREQ);
    route.to = *remote_endpoint();
  } else {
    if (family == AF_INET6 && named != AF_INET && named != AF_INET6)
      return std::unexpected(-EINVAL);
    const auto target = checked_target(message.peer, named == AF_INET ? AF_INET : family);
    if (!target) return std::unexpected(target.error());
    route.to = *target;
  }
  const bool is_v4 = route.to.address.is_v4();
  if (message.local) {
    route.from = message.local->address;
    if (!is_local(*route.from)) return std::unexpected(is_v4 ? -ENETUNREACH : -EINVAL);
  }
  const SocketOptions::Ip& ip = is_v4 ? options.v4 : options.v6;
  const Message::Marks& marks = is_v4 ? message.v4 : message.v6;
  route.marks = {static_cast<std::uint8_t>(marks.hop_limit.value_or(ip.hop_limit)),
                 static_cast<std::uint8_t>(marks.traffic_class.value_or(ip.traffic_class))};
  route.segment_bytes =
      static_cast<std::size_t>(message.segment_bytes.value_or(options.datagram_segment));
  route.bytes_max = is_v4 ? datagram_bytes_max_v4 : datagram_bytes_max_v6;
  const bool must_be_whole =
      route.segment_bytes > 0 ||
      (ip.mtu_discovery >= IP_PMTUDISC_DO && ip.mtu_discovery != IP_PMTUDISC_OMIT) ||
      (!is_v4 && message.dont_fragment.value_or(options.dont_fragment) != 0);
  if (must_be_whole) {
    std::size_t mtu = sockets::path_mtu(env_.network, route.to.address);
    if (!is_v4 && options.ipv6_mtu > 0)
      mtu = std::min(mtu, static_cast<std::size_t>(options.ipv6_mtu));
    route.bytes_max = std::min(route.bytes_max, mtu - (is_v4 ? 28 : 48));
  }
  return route;
}

std::int64_t UdpSocket::send(std::span<const std::byte> data, int how, const Message& message) {
  if (const std::int64_t error = bind_if_needed(); error < 0) return error;
  if (data.size() > 0xffff) return -EMSGSIZE;
  if ((how & MSG_OOB) != 0 && family == AF_INET) return -EOPNOTSUPP;
  const OrErrno<Route> route = corked_ ? corked_->route : route_of(message);
  if (!route) return route.error();
  if (sends_no_more_) return -EPIPE;
  const bool expects_more = options.cork != 0 || (how & MSG_MORE) != 0;
  std::int64_t error = 0;
  if (corked_ || expects_more) {
    if (!corked_) corked_ = Corked{*route, {}};
    corked_->bytes.insert(corked_->bytes.end(), data.begin(), data.end());
    const bool is_too_long = corked_->bytes.size() > datagram_bytes_max_v6;
    if (!expects_more || is_too_long) error = uncork();
  } else {
    error = transmit(*route, data);
  }
  return error < 0 ? error : static_cast<std::int64_t>(data.size());
}

std::int64_t UdpSocket::uncork() {
  const Corked whole = std::move(*corked_);
  corked_.reset();
  return transmit(whole.route, whole.bytes);
}

std::int64_t UdpSocket::transmit(const Route& route, std::span<const std::byte> data) {
  constexpr std::size_t segments_max = 64;  // UDP_MAX_SEGMENTS
  const std::size_t step = route.segment_bytes > 0 ? route.segment_bytes : data.size();
  const bool is_v4 = route.to.address.is_v4();
  if (data.size() > (is_v4 ? datagram_bytes_max_v4 : datagram_bytes_max_v6)) return -EMSGSIZE;
  if (step > route.bytes_max) return route.segment_bytes > 0 ? -EINVAL : -EMSGSIZE;
  if (data.size() > step * segments_max) return -EINVAL;
  if (route.to.address.is_loopback() && route.to == name_server(env_)) {
    ask_name_server(data);
  } else if (!route.is_to_peer || route.to.port != 0) {  // nobody can have port 0
    const auto loopback = loopback_if(is_local(route.to.address));
    do {
      const auto part = data.first(std::min(step, data.size()));
      const auto sent = sockets::send(socket_, part, route.to, route.from, route.marks);
      if (!sent) return error_number(sent.error());
      data = data.subspan(part.size());
    } while (!data.empty());
  }
  // sock_wfree(): a datagram that has left frees its part of the send buffer.
  notify_room();
  return 0;
}

// ---- receiving ----

std::int64_t UdpSocket::receive(std::span<std::byte> into, int how, Message& message) {
  if ((how & MSG_ERRQUEUE) != 0) return receive_error(into, message);
  const bool peeks = (how & MSG_PEEK) != 0;
  if (!held_.empty()) return receive_held(into, peeks, message);
  const bool sees_end = receives_no_more_ && (how & MSG_DONTWAIT) == 0;
  return receive_from_network(into, peeks, message).value_or(sees_end ? 0 : -EAGAIN);
}

// Returns nothing if there is neither a datagram nor an error.
std::optional<std::int64_t> UdpSocket::receive_from_network(std::span<std::byte> into, bool peeks,
                                                            Message& message) {
  const auto got = socket_.is_open() ? sockets::receive(socket_, into, peeks) : std::nullopt;
  if (!got) return std::nullopt;
  if (!*got) return error_number(got->error());
  const ReceivedDatagram& datagram = **got;
  message.peer = address_for(datagram.from, family);
  message.whole_bytes = datagram.whole_bytes;
  message.local = datagram.to;
  Message::Marks& marks = datagram.to.address.is_v4() ? message.v4 : message.v6;
  marks = {datagram.marks.hop_limit, datagram.marks.traffic_class};
  if (options.timestamps != 0) message.time = env_.clock.wall_now() - datagram.age;
  message.dropped = datagram.dropped;
  return static_cast<std::int64_t>(datagram.bytes);
}

std::int64_t UdpSocket::receive_held(std::span<std::byte> into, bool peeks, Message& message) {
  message = held_.front().message;
  const std::int64_t count = copy_datagram(held_.front().bytes, into);
  if (!peeks) held_.pop_front();
  return count;
}

std::int64_t UdpSocket::receive_error(std::span<std::byte> into, Message& message) {
  const auto report = socket_.is_open() ? sockets::take_undelivered(socket_) : std::nullopt;
  if (!report) return -EAGAIN;
  message.peer = address_for(report->to, family);
  message.unreachable = report->to;
  message.flags = into.size() < report->quoted.size() ? MSG_ERRQUEUE | MSG_TRUNC : MSG_ERRQUEUE;
  if (sockets::has_undelivered(socket_)) watchers.notify(POLLERR);
  return copy_datagram(report->quoted, into);
}

std::int64_t UdpSocket::unread_bytes() {
  if (!held_.empty()) return static_cast<std::int64_t>(held_.front().bytes.size());
  return socket_.is_open() ? static_cast<std::int64_t>(sockets::next_size(socket_).value_or(0)) : 0;
}

// datagram_poll()
int UdpSocket::ready() {
  int events = output_events;
  if (!held_.empty()) events |= POLLIN;
  if (receives_no_more_) events |= POLLIN | POLLRDHUP;
  if (receives_no_more_ && sends_no_more_) events |= POLLHUP;
  if (!socket_.is_open()) return events;
  if (sockets::next_size(socket_)) events |= POLLIN;
  if (sockets::ready(socket_).failed || sockets::has_undelivered(socket_)) events |= POLLERR;
  return events;
}

// ---- the name server ----

void UdpSocket::ask_name_server(std::span<const std::byte> data) {
  std::optional<NameQuestion> question = read_question(data);
  if (!question) return;
  if (const std::optional<IpAddress> address = reversed_address(*question)) {
    const std::string name = sockets::name_of(env_.network, *address);
    return add_answer(write_reverse_answer(*question, address->is_loopback() ? "localhost" : name));
  }
  background_.spawn(look_up(env_, weak_from_this(), std::move(*question)));
}

Task<void> UdpSocket::look_up(Env& env, std::weak_ptr<UdpSocket> asking, NameQuestion question) {
  Result<std::vector<Endpoint>> found = co_await env.network.resolve(question.name, 0);
  if (!found && is_canceled(found.error())) co_return;
  // Docker's default networks have no IPv6, and nginx takes a second address for a second server.
  if (found && Mounts::of(env).container() != nullptr)
    std::erase_if(*found, [](const Endpoint& each) { return !each.address.is_v4(); });
  if (const auto socket = asking.lock()) socket->add_answer(write_answer(question, found));
}

void UdpSocket::add_answer(std::vector<std::byte> answer) {
  Held& datagram = held_.emplace_back();
  datagram.message.peer = address_for(name_server(env_), family);
  datagram.message.whole_bytes = answer.size();
  datagram.bytes = std::move(answer);
  watchers.notify(input_events);
}

}  // namespace

FilePtr make_udp_socket(Env& env, Scope& background, int family, int status_flags) {
  return std::make_shared<UdpSocket>(env, background, family, status_flags);
}

}  // namespace piccolo::posix
