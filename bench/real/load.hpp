#pragma once

// The load generator has one thread and uses epoll directly, the same for every server. Each
// connection keeps `window` messages under way: one for round trips, several for streaming.

#include <sys/epoll.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::bench {

struct LoadOptions {
  std::size_t connections = 1;
  std::size_t message_bytes = 64;
  std::size_t window = 1;
  bool sleeps = false;  // waits in epoll instead of polling
};

struct LoadResult {
  double seconds = 0;
  std::uint64_t messages = 0;
  double p50 = 0;  // seconds from writing the first byte of a message to reading its last
  double p99 = 0;
};

class Load {
 public:
  // Connects to 127.0.0.1. Throws std::system_error.
  Load(std::uint16_t port, const LoadOptions& options);
  ~Load();
  Load(const Load&) = delete;
  Load& operator=(const Load&) = delete;

  // Uses all connections for this time, and then waits until no message is under way.
  LoadResult run(std::chrono::nanoseconds duration);
  // Exchanges one message on each connection.
  void touch() { static_cast<void>(run(std::chrono::nanoseconds(0))); }

 private:
  using Clock = std::chrono::steady_clock;
  struct Connection;

  void write(Connection& connection);
  void read(Connection& connection);
  void handle(const epoll_event& event);
  void watch(int how, Connection& connection, std::uint32_t events) const;

  LoadOptions options_;
  std::vector<std::byte> message_;
  std::vector<std::byte> buffer_;
  std::vector<std::unique_ptr<Connection>> connections_;
  std::vector<std::uint32_t> latencies_;  // nanoseconds
  Clock::time_point now_;
  Clock::time_point end_;
  std::size_t under_way_ = 0;
  os::FileDescriptor epoll_;
};

// Each connection needs a descriptor.
void allow_many_descriptors();

}  // namespace piccolo::bench
