// Which changes of a socket are an edge for EPOLLET, and what poll(2) reports after them.
//
// Linux can deliver a packet of the loopback after the call that sent it has returned, so a case
// waits for each edge that a packet causes. Unix sockets change during the call.

#include <sys/epoll.h>

#include <csignal>

#include "net.hpp"

using namespace net;

namespace {

// The call also takes the lock of the socket, so it waits until a packet is fully processed.
int tcp_state_of(int socket) {
  tcp_info info{};
  socklen_t size = sizeof info;
  getsockopt(socket, SOL_TCP, TCP_INFO, &info, &size);
  return info.tcpi_state;
}

// These two wait for changes that are no event.
void await_tcp_state(int socket, int state) {
  while (tcp_state_of(socket) != state) usleep(1000);
}
void await_unread(int socket, int bytes) {
  while (ask(socket, FIONREAD) < bytes) usleep(1000);
}

// A socket with one edge-triggered epoll for each interest mask.
class Watched {
 public:
  explicit Watched(int watched) : socket_(watched) {
    for (Interest& each : interests_) {
      epoll_event wanted{each.mask | EPOLLET, {}};
      epoll_ctl(each.epoll, EPOLL_CTL_ADD, socket_, &wanted);
    }
    edges();
  }
  // NOLINTNEXTLINE(google-explicit-constructor): cases use it as a descriptor
  operator int() const { return socket_; }

  // The events that are true now, and those of each mask that had an edge since the last call.
  std::string edges() const {
    pollfd band{socket_, POLLWRBAND, 0};
    poll(&band, 1, 0);
    std::string text = events(socket_) + ((band.revents & POLLWRBAND) != 0 ? "wrband " : "");
    text += "edges:";
    for (const Interest& each : interests_) {
      epoll_event event{};
      if (epoll_wait(each.epoll, &event, 1, 0) == 1)
        text.append(" ").append(each.name).append("=").append(std::to_string(event.events));
    }
    return text;
  }
  // Waits for an edge of this mask first. An error or a hang-up is an edge of every mask.
  std::string edges_with(std::uint32_t mask) const {
    for (const Interest& each : interests_) {
      if (each.mask == mask) await(each.epoll, POLLIN);
    }
    await(socket_, static_cast<int>(mask));  // returns once the other epolls are notified too
    tcp_state_of(socket_);
    return edges();
  }

 private:
  struct Interest {
    const char* name;
    std::uint32_t mask;
    int epoll = epoll_create1(0);
  };

  int socket_;
  std::array<Interest, 5> interests_{{{"in", EPOLLIN},
                                      {"out", EPOLLOUT},
                                      {"both", EPOLLIN | EPOLLOUT},
                                      {"rdhup", EPOLLRDHUP},
                                      {"pri", EPOLLPRI}}};
};

struct WatchedPair {
  explicit WatchedPair(std::pair<int, int> ends) : near(ends.first), far(ends.second) {}
  std::string edges() const { return near.edges() + " | " + far.edges(); }

  Watched near;
  Watched far;
};

// Shows the result of a call, and the edges that it has caused.
#define STEP(watched, ...) (SHOW(__VA_ARGS__), SHOW((watched).edges()))

// The kernel chooses its name.
int named_unix_socket(int type) {
  const int made = socket(AF_UNIX, type, 0);
  Name family;
  family.storage.ss_family = AF_UNIX;
  family.size = sizeof(sa_family_t);
  bind_to(made, family);
  return made;
}

// Each datagram has its own sender, so that no send buffer is full before the queue is.
void fill_queue_of(int receiver) {
  for (long sent = 1; sent > 0;) {
    const int sender = socket(AF_UNIX, SOCK_DGRAM, 0);
    sent = put_to(sender, "x", local(receiver), MSG_DONTWAIT);
    close(sender);
  }
}

// Returns the signals that a socket can send. They stay blocked, for `pending_signal`.
sigset_t ask_for_signals(int socket) {
  sigset_t signals{};
  sigaddset(&signals, SIGIO);
  sigaddset(&signals, SIGURG);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  fcntl(socket, F_SETOWN, getpid());
  fcntl(socket, F_SETFL, O_ASYNC);
  return signals;
}

int pending_signal(const sigset_t& signals) {
  const timespec at_once{};
  return sigtimedwait(&signals, nullptr, &at_once);
}

}  // namespace

CASE(edges_of_udp_transfer) {
  const Watched sender(udp());
  const Watched receiver(bound(SOCK_DGRAM));
  STEP(sender, put(sender, "to nobody"));
  for (const char* const text : {"first", "second"}) {
    STEP(sender, put_to(sender, text, local(receiver)));
    SHOW(receiver.edges_with(EPOLLIN));
  }
  STEP(receiver, take(receiver));
  STEP(sender, connect_to(sender, local(receiver)));
  STEP(sender, put(sender, std::string(65'520, 'x')));
  STEP(sender, put(sender, "held ", MSG_MORE));
  STEP(sender, put(sender, "back"));
  SHOW(receiver.edges_with(EPOLLIN));
  STEP(sender, set(sender, SOL_SOCKET, SO_RCVBUF, 50'000));
  STEP(sender, set(sender, SOL_SOCKET, SO_SNDBUF, 50'000));
  STEP(sender, shutdown(sender, SHUT_WR));
  STEP(sender, put(sender, "too late"));
  STEP(sender, shutdown(sender, SHUT_RD));
  put_to(receiver, "answer", local(sender));
  SHOW(sender.edges_with(EPOLLIN));
}

CASE(edges_of_udp_errors) {
  const int deaf = bound(SOCK_DGRAM);
  connect_to(deaf, local(deaf));  // it keeps its port, and refuses all other senders
  const Watched sender(dial(deaf));
  put(sender, "x");
  SHOW(sender.edges_with(EPOLLRDHUP));
  STEP(sender, put(sender, "x"));
  put(sender, "x");
  SHOW(sender.edges_with(EPOLLRDHUP));
  STEP(sender, pending_error(sender));
  set(sender, SOL_IP, IP_RECVERR, 1);
  for (int count = 0; count < 2; ++count) {
    put(sender, "x");
    SHOW(sender.edges_with(EPOLLRDHUP));
    STEP(sender, pending_error(sender));
  }
  STEP(sender, take(sender, MSG_ERRQUEUE));
  STEP(sender, take(sender, MSG_ERRQUEUE));
}

CASE(edges_of_udp_disconnect) {
  const int sender = bound(SOCK_DGRAM);
  const Watched receiver(dial(sender));
  put_to(sender, "kept", local(receiver));
  SHOW(receiver.edges_with(EPOLLIN));
  STEP(receiver, disconnect(receiver));
  STEP(receiver, take(receiver, MSG_DONTWAIT));
}

CASE(edges_of_tcp_connect) {
  const Watched listener(listening());
  const Watched client(tcp(SOCK_NONBLOCK));
  SHOW(connect_to(client, local(listener)));
  SHOW(client.edges_with(EPOLLOUT));
  SHOW(listener.edges_with(EPOLLIN));
  const Watched waiting(dial(listener));
  SHOW(listener.edges_with(EPOLLIN));
  STEP(listener, accept(listener, nullptr, nullptr) >= 0);
  STEP(listener, shutdown(listener, SHUT_WR));
  STEP(listener, shutdown(listener, SHUT_RD));
  SHOW(waiting.edges_with(EPOLLRDHUP));
  STEP(waiting, pending_error(waiting));

  const Watched refused(tcp(SOCK_NONBLOCK));
  SHOW(connect_to(refused, local(bound(SOCK_STREAM))));
  SHOW(refused.edges_with(EPOLLOUT));
  STEP(refused, pending_error(refused));
}

CASE(edges_of_tcp_options) {
  const auto [client, server] = WatchedPair(tcp_pair());
  STEP(client, set(client, SOL_TCP, TCP_NODELAY, 1));
  STEP(client, set(client, SOL_SOCKET, SO_SNDBUF, 50'000));
  STEP(client, set(client, SOL_TCP, TCP_NOTSENT_LOWAT, 5000));
  STEP(server, set(server, SOL_SOCKET, SO_RCVLOWAT, 4));
  STEP(client, put(client, "ab"));
  await_unread(server, 2);
  SHOW(server.edges());
  put(client, "cd");
  SHOW(server.edges_with(EPOLLIN));
  STEP(server, set(server, SOL_SOCKET, SO_RCVLOWAT, 1));
  put(client, "!", MSG_OOB);
  SHOW(server.edges_with(EPOLLPRI));
  put(client, "ef");
  SHOW(server.edges_with(EPOLLIN));
}

CASE(edges_of_tcp_shutdown) {
  const int listener = listening();
  const Watched client(tcp());
  set(client, SOL_SOCKET, SO_REUSEADDR, 1);
  bind_to(client, name("127.0.0.1"));
  connect_to(client, local(listener));
  SHOW(client.edges_with(EPOLLOUT));
  const Watched server(accept(listener, nullptr, nullptr));
  shutdown(server, SHUT_WR);
  await_tcp_state(server, TCP_FIN_WAIT2);
  SHOW(server.edges());
  SHOW(client.edges_with(EPOLLRDHUP));
  STEP(client, take(client));
  STEP(client, shutdown(client, SHUT_RD));
  const int successor = tcp();
  set(successor, SOL_SOCKET, SO_REUSEADDR, 1);
  bind_to(successor, local(client));
  shutdown(client, SHUT_WR);
  await_tcp_state(client, TCP_CLOSE);
  SHOW(client.edges());
  SHOW(server.edges_with(EPOLLRDHUP));
  // A new connection with the same ports ends the server's TIME_WAIT.
  STEP(server, connect_to(successor, local(listener)));
}

CASE(edges_of_tcp_data_after_shutdown) {
  const auto [client, server] = WatchedPair(tcp_pair());
  shutdown(client, SHUT_RDWR);
  await_tcp_state(client, TCP_FIN_WAIT2);
  SHOW(client.edges());
  SHOW(server.edges_with(EPOLLRDHUP));
  put(server, "unwanted");
  SHOW(client.edges_with(EPOLLIN));
  SHOW(server.edges_with(EPOLLIN));
  STEP(client, pending_error(client));
  STEP(server, pending_error(server));
}

CASE(edges_of_tcp_close) {
  for (const bool has_unread_data : {false, true}) {
    const auto [client, server] = WatchedPair(tcp_pair());
    if (has_unread_data) {
      put(client, "unread");
      SHOW(server.edges_with(EPOLLIN));
    }
    close(server);
    SHOW(client.edges_with(EPOLLRDHUP));
    if (!has_unread_data) {
      put(client, "causes a reset");
      SHOW(client.edges_with(EPOLLRDHUP));
    }
    STEP(client, pending_error(client));
  }
}

CASE(edges_of_unix_pairs) {
  for (const int type : {SOCK_STREAM, SOCK_SEQPACKET, SOCK_DGRAM}) {
    SHOW(type);
    const WatchedPair pair(unix_pair(type | SOCK_NONBLOCK));
    const auto& [near, far] = pair;
    STEP(pair, put(near, "ab"));
    STEP(pair, put(near, "cd"));
    STEP(pair, take(far, MSG_PEEK));
    STEP(pair, take(far, 0, 1));
    STEP(pair, take(far));
    STEP(pair, set(near, SOL_SOCKET, SO_KEEPALIVE, 1));
    STEP(pair, set(near, SOL_SOCKET, SO_SNDBUF, 20'000));
    STEP(pair, fill(near) > 0);
    STEP(pair, take(far, 0, 4000).size());
    while (take(far, 0, 4000).size() == 4000) {
    }
    SHOW(pair.edges());
    STEP(pair, shutdown(far, SHUT_RD));
    STEP(pair, put(near, "refused"));
    STEP(pair, shutdown(near, SHUT_WR));
    STEP(pair, put(far, "unread"));
    STEP(pair, shutdown(near, SHUT_RD));
    STEP(far, close(near));
    STEP(far, pending_error(far));
    STEP(far, put(far, "to nobody"));
  }
}

CASE(edges_of_unix_listeners) {
  for (const int type : {SOCK_STREAM, SOCK_SEQPACKET}) {
    const WatchedPair pair({socket(AF_UNIX, type, 0), named_unix_socket(type)});
    const auto& [client, listener] = pair;
    STEP(pair, connect_to(client, local(listener)));
    STEP(pair, listen(listener, 1));
    STEP(pair, dial(listener) >= 0);
    STEP(pair, connect_to(client, local(listener)));
    STEP(pair, accept(listener, nullptr, nullptr) >= 0);
    STEP(pair, listen(listener, 5));
    STEP(pair, shutdown(listener, SHUT_RD));
    STEP(client, close(listener));
  }
}

CASE(edges_of_a_full_unix_queue) {
  const int receiver = named_unix_socket(SOCK_DGRAM);
  const WatchedPair senders({dial(receiver), socket(AF_UNIX, SOCK_DGRAM, 0)});
  const auto& [connected, unconnected] = senders;
  fill_queue_of(receiver);
  STEP(senders, put(connected, "x", MSG_DONTWAIT));
  STEP(senders, put_to(unconnected, "x", local(receiver), MSG_DONTWAIT));
  STEP(senders, take(receiver));
  fill_queue_of(receiver);
  SHOW(senders.edges());
  STEP(senders, connect_to(connected, local(named_unix_socket(SOCK_DGRAM))));
  STEP(senders, take(receiver));
  STEP(senders, disconnect(connected));
}

CASE(edges_without_a_signal) {
  const int sender = dial(bound(SOCK_DGRAM));
  const sigset_t signals = ask_for_signals(sender);
  put(sender, "x");
  SHOW(pending_signal(signals));
  const auto [near, far] = unix_pair(SOCK_STREAM | SOCK_NONBLOCK);
  ask_for_signals(near);
  put(near, "x");
  take(far);
  SHOW(pending_signal(signals));
  // Only a writer that has run out of room gets one.
  take(far, 0, static_cast<std::size_t>(fill(near)));
  SHOW(pending_signal(signals));
  put(far, "not urgent");
  SHOW(pending_signal(signals));
  SHOW(pending_signal(signals));
}
