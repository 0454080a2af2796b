#pragma once

// Starts the node of a fault `stop` again: when the fault's time is over and the node has ended,
// unless another fault keeps it down.

#include <map>
#include <optional>

#include "piccolo/sim/fault.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::sim {

class CleanRestarts {
 public:
  explicit CleanRestarts(Simulation::Impl& simulation) noexcept : sim_(simulation) {}

  // For all kinds, before the fault is injected or healed.
  void fault_began(const Fault& fault, TimePoint until);
  void fault_ended(const Fault& fault);
  void process_started(ProcessId process) {
    stopped_.erase(process);
    down_until_.erase(process);  // a kill does not start a process that has run since
  }
  void process_ended(ProcessId process);

 private:
  void wait_for_end(const Fault& fault);
  void move_end_of_fault(ProcessId node, TimePoint from, TimePoint to);
  void restart(ProcessId node);

  Simulation::Impl& sim_;
  // With a time if the node has outlasted its fault, whose host stays faulty at most until then.
  std::map<ProcessId, std::optional<TimePoint>> stopped_;
  std::map<ProcessId, TimePoint> down_until_;  // because of faults that start it themselves
};

}  // namespace piccolo::sim
