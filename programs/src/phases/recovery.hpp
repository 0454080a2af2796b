#pragma once

// The phase after the faults in `piccolo run`, and its verdicts:
//   * clients finish their open requests, and are stopped, except those that must exit with 0 once;
//   * the nodes must recover (`NodeRecovery`), and then `final` must succeed.
// Nothing is required of the programs on a host that stays down.

#include <functional>
#include <set>
#include <string>
#include <utility>

#include "checks/checks.hpp"
#include "health/processes.hpp"
#include "health/program_states.hpp"
#include "node_recovery.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

class Recovery final : public Observer {
 public:
  // The references must outlive this.
  Recovery(sim::Simulation& simulation, const RunProcesses& processes, ProgramStates& states,
           Checks& checks, Duration timeout);

  // `action` is called when the clients have ended and `final` is about to start.
  void before_final(std::function<void()> action) { before_final_ = std::move(action); }

 private:
  void program_exited(ProcessId process, int code) override;
  void process_ended(ProcessId process, bool killed) override;

  void require_success(ProcessId process, std::string invariant);
  void begin();
  void free_tests();
  void stop_clients();
  void advance();
  bool is_lost(ProcessId process) const;
  bool is_complete() const;

  sim::Simulation& simulation_;
  World& world_;
  const RunProcesses& processes_;
  const ProgramStates& states_;
  Checks& checks_;
  const Duration timeout_;
  NodeRecovery nodes_;
  std::function<void()> before_final_;
  std::set<ProcessId> awaited_;  // the clients and `final`, if they must still exit with 0
  bool has_begun_ = false;
  bool has_final_begun_ = false;
};

}  // namespace piccolo::programs
