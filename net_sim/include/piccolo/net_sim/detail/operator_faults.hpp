#pragma once

// Faults of a running node that only fault plans inject.

#include <cstdint>

#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/fault_kinds.hpp"
#include "piccolo/net_sim/injected_fault.hpp"
#include "piccolo/net_sim/observer.hpp"

namespace piccolo::detail {

// As `World::stop`, but it counts as a fault. Healing it does not start the process.
struct Stop {
  static constexpr FaultKind kind = FaultKind::stop;
  ProcessId process;
  InjectedFault apply(WorldImpl& world) const;
};

// Stops the thread of an existing program that ends its nth system call from now on, until this is
// healed. The other threads continue. No effect on a process that is written in C++.
struct Stall {
  static constexpr FaultKind kind = FaultKind::pause;
  ProcessId process = 0;
  std::uint64_t nth = 1;
  Duration longest{0};
  InjectedFault apply(WorldImpl& world) const;
};

// Starts the helper, unless it still runs or the node does not.
struct Action {
  static constexpr FaultKind kind = FaultKind::action;
  ProcessId node = 0;
  ProcessId helper = 0;
  void apply(WorldImpl& world) const;
};

}  // namespace piccolo::detail
