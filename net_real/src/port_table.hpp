#pragma once

// The listening sockets of one world, so that its loops can share them.

#include <mutex>
#include <vector>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::real {

class PortTable {
 public:
  void add(const Endpoint& local, int fd);
  // Call it before you close the descriptor, because its number may be reused afterwards.
  void remove(int fd) noexcept;
  // Fails with `address_not_available` if this world does not listen there.
  Result<os::FileDescriptor> duplicate(const Endpoint& local) const;

 private:
  struct Port {
    Endpoint local;
    int fd = -1;
  };
  mutable std::mutex mutex_;
  std::vector<Port> ports_;
};

}  // namespace piccolo::real
