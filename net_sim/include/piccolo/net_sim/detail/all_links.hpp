#pragma once

// The fault of a slow or lossy network.

#include <cstdint>

#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/fault_kinds.hpp"
#include "piccolo/net_sim/injected_fault.hpp"

namespace piccolo::detail {

// All links between two hosts are so much worse; see `LinkFault`. It counts as one fault of `kind`.
struct AllLinks {
  FaultKind kind = FaultKind::delay;
  Duration delay{0};
  Duration jitter{0};
  Duration rare_jitter{0};
  std::uint64_t loss_ppm = 0;
  std::uint64_t duplicate_ppm = 0;
  std::uint64_t reorder_ppm = 0;
  Duration reorder_by{0};
  std::uint64_t bytes_per_second = 0;  // 0 for no limit
  InjectedFault apply(WorldImpl& world) const;
};

}  // namespace piccolo::detail
