#pragma once

// What an operator does to a running node. Fault plans inject these.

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

// Starts the helper, unless it still runs or the node does not.
struct Action {
  static constexpr FaultKind kind = FaultKind::action;
  ProcessId node = 0;
  ProcessId helper = 0;
  void apply(WorldImpl& world) const;
};

}  // namespace piccolo::detail
