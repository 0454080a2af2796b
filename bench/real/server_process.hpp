#pragma once

// An echo server in its own process.

#include <cstddef>
#include <cstdint>
#include <ctime>
#include <optional>
#include <string>

#include "piccolo/os/child_process.hpp"

namespace piccolo::bench {

struct ServerOptions {
  std::string kind;  // one of the names in servers/main.cpp
  std::size_t buffer_bytes = 64;
  unsigned threads = 1;
};

// A server with one thread leaves the fastest core to the load generator, which should stay there.
// So the server is the limit, and the scheduler does not affect the results.
class ServerProcess {
 public:
  // Returns when the server listens. Throws std::runtime_error if it does not.
  explicit ServerProcess(const ServerOptions& options);

  std::uint16_t port() const noexcept { return port_; }
  double cpu_seconds() const;
  // The proportional set size: its own physical memory, and its share of memory used by several
  // processes.
  std::size_t memory_bytes() const;

 private:
  std::optional<os::ChildProcess> process_;
  clockid_t clock_{};
  std::uint16_t port_ = 0;
};

}  // namespace piccolo::bench
