#pragma once

// Machines on one network: network namespaces whose packets pass through this process, which can
// drop them.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <thread>
#include <vector>

#include "namespace.hpp"

namespace piccolo::store_real {

class Switch {
 public:
  // Throws std::system_error.
  explicit Switch(std::size_t machines);

  const netns::Namespace& machine(std::size_t number) const { return machines_[number]; }
  static Address address(std::size_t machine);

  // Drops the packets from one machine to another, until `mend`.
  void cut(std::size_t from, std::size_t to) noexcept { cuts_ |= bit(from, to); }
  void mend() noexcept { cuts_ = 0; }
  // The number of packets that cuts have dropped.
  std::uint64_t dropped() const noexcept { return dropped_; }

 private:
  static std::uint64_t bit(std::size_t from, std::size_t to) noexcept {
    return std::uint64_t{1} << (8 * from + to);
  }
  void forward(const std::stop_token& stop);

  std::vector<netns::Namespace> machines_;
  std::vector<netns::FileDescriptor> wires_;
  std::atomic<std::uint64_t> cuts_ = 0;
  std::atomic<std::uint64_t> dropped_ = 0;
  std::jthread thread_;
};

}  // namespace piccolo::store_real
