#pragma once

// Keeps the number of faulty hosts within `FaultScene::hosts_max`.
//
// A fault makes the hosts of nodes that it names faulty while it lasts, and for ever if it leaves
// damage. A fault of one link makes only one of its ends faulty, because the other hosts can still
// all reach each other.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "piccolo/sim/fault.hpp"

namespace piccolo {

class FaultyHosts {
 public:
  // The fewest hosts that the fault can make faulty.
  static std::size_t needed_by(const Fault& fault, const FaultScene& scene);

  // Adds the fault if it stays within the limit. A role counts as a host of its own.
  bool admit(const Fault& fault, const FaultScene& scene, Duration from, Duration until);
  // A fault of the host that was admitted until this time has ended.
  void release(HostId host, Duration until);
  // No later fault begins before this time.
  void forget_before(Duration time);

 private:
  struct Span {
    std::uint32_t host;
    Duration from;
    Duration until;
  };

  std::vector<Span> spans_;
};

}  // namespace piccolo
