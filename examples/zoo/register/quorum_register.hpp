#pragma once

// A map of registers on replicas that works with any majority of them (Attiya, Bar-Noy and Dolev,
// "Sharing memory robustly in message-passing systems", J. ACM 42, 1995). A client asks any
// replica, which asks the others. A read takes the newest value known to a majority, and makes sure
// that a majority knows it before it answers. A write does the same with a newer value.

#include <array>
#include <compare>
#include <cstdint>
#include <vector>

#include "piccolo/piccolo.hpp"
#include "register/workload.hpp"

namespace piccolo::zoo {

enum class QuorumMistake : std::uint8_t {
  none,
  reads_one,      // a read returns the value of a single replica
  no_write_back,  // a read returns the newest value before a majority knows it
};

struct Version {
  std::uint64_t counter = 0;
  std::uint64_t value =
      no_value;  // unique for each write, so it also orders values with equal counters
  auto operator<=>(const Version&) const noexcept = default;
};

// Survives the end of the process and a power loss: an assignment is a write to disk.
struct ReplicaDisk {
  std::array<Version, map_keys> versions;
};

struct ReplicaConfig {
  std::vector<Endpoint> replicas;
  std::size_t self = 0;  // index of this replica
  ReplicaDisk* disk = nullptr;
  QuorumMistake mistake = QuorumMistake::none;
};

Task<void> quorum_replica(Env& env, ReplicaConfig config);

}  // namespace piccolo::zoo
