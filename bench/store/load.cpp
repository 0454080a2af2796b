// The load generator of `measure`: 64 connections, each of which sends the next request when it has
// the reply to the last one. It speaks RESP, or as much of gRPC as etcd needs.
//
//   store_load resp|tls|grpc PORT fill|set|get|lock OPERATIONS
//
// It prints the operations per second and their p99 in milliseconds. With `tls`, it does not check
// the certificate of the server, which is on loopback.

#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <deque>
#include <exception>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/os/file_descriptor.hpp"
#include "store/protocols.hpp"

namespace piccolo::bench {
namespace {

using Steady = std::chrono::steady_clock;

constexpr std::size_t connections = 64;

// Blocking. Replies are short, so one read takes all that has arrived.
class Connection {
 public:
  Connection(std::uint16_t port, SSL_CTX* tls, std::unique_ptr<Conversation> talk)
      : socket(::socket(AF_INET, SOCK_STREAM, 0)), conversation(std::move(talk)) {
    const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
    const int on = 1;
    require(
        ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
            ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) == 0,
        "cannot connect");
    if (tls == nullptr) return;
    ssl_.reset(SSL_new(tls));
    require(SSL_set_fd(ssl_.get(), socket.get()) == 1 && SSL_connect(ssl_.get()) == 1,
            "no TLS handshake");
  }

  void flush() {
    std::string& bytes = conversation->output;
    if (bytes.empty()) return;
    const ssize_t sent = ssl_ ? SSL_write(ssl_.get(), bytes.data(), static_cast<int>(bytes.size()))
                              : ::send(socket.get(), bytes.data(), bytes.size(), 0);
    require(sent == std::ssize(bytes), "cannot send");
    bytes.clear();
  }

  std::string_view receive(std::span<char> buffer) {
    const ssize_t got = ssl_ ? SSL_read(ssl_.get(), buffer.data(), static_cast<int>(buffer.size()))
                             : ::recv(socket.get(), buffer.data(), buffer.size(), 0);
    require(got > 0, "the server has closed a connection");
    return {buffer.data(), static_cast<std::size_t>(got)};
  }

  const os::FileDescriptor socket;
  const std::unique_ptr<Conversation> conversation;
  Steady::time_point began;

 private:
  std::unique_ptr<SSL, decltype(&SSL_free)> ssl_{nullptr, SSL_free};
};

// Returns the milliseconds of each operation.
std::vector<double> run(std::deque<Connection>& all, std::size_t operations) {
  const os::FileDescriptor poller(::epoll_create1(0));
  std::size_t begun = 0;
  const auto begin = [&begun, operations](Connection& connection) {
    if (begun == operations) return;
    connection.began = Steady::now();
    connection.conversation->begin(begun++);
  };
  for (Connection& connection : all) {
    epoll_event wanted{EPOLLIN, {&connection}};
    require(::epoll_ctl(poller.get(), EPOLL_CTL_ADD, connection.socket.get(), &wanted) == 0,
            "cannot poll");
    begin(connection);
    connection.flush();
  }
  std::vector<double> times;
  std::array<epoll_event, connections> events{};
  std::vector<char> buffer(64 << 10);
  while (times.size() < operations) {
    const int ready = ::epoll_wait(poller.get(), events.data(), events.size(), 30'000);
    require(ready > 0, "no reply within 30 s");
    for (const epoll_event& event : std::span(events).first(static_cast<std::size_t>(ready))) {
      Connection& connection = *static_cast<Connection*>(event.data.ptr);
      if (connection.conversation->take(connection.receive(buffer))) {
        times.push_back(
            std::chrono::duration<double, std::milli>(Steady::now() - connection.began).count());
        begin(connection);
      }
      connection.flush();
    }
  }
  return times;
}

void measure(std::span<char*> words) {
  require(words.size() == 5, "usage: store_load resp|tls|grpc PORT fill|set|get|lock OPERATIONS");
  const std::string_view protocol = words[1];
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> tls(
      protocol == "tls" ? SSL_CTX_new(TLS_client_method()) : nullptr, SSL_CTX_free);
  if (tls) SSL_CTX_set_read_ahead(tls.get(), 1);
  const std::string_view kind = words[3];
  std::deque<Connection> all;
  while (all.size() < connections) {
    all.emplace_back(static_cast<std::uint16_t>(std::stoul(words[2])), tls.get(),
                     protocol == "grpc" ? talk_to_etcd(kind) : talk_to_redis(kind));
  }
  const Steady::time_point start = Steady::now();
  std::vector<double> times = run(all, kind == "fill" ? keys / keys_in_fill : std::stoul(words[4]));
  const std::chrono::duration<double> seconds = Steady::now() - start;
  std::ranges::sort(times);
  fmt::print("{} {}\n", static_cast<double>(times.size()) / seconds.count(),
             times.at(times.size() * 99 / 100));
}

}  // namespace
}  // namespace piccolo::bench

int main(int count, char** words) {
  try {
    piccolo::bench::measure({words, static_cast<std::size_t>(count)});
    return 0;
  } catch (const std::exception& error) {
    std::fprintf(stderr, "store_load: %s\n", error.what());
    return 1;
  }
}
