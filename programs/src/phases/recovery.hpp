#pragma once

// The phase after the faults, and its verdicts:
//   * clients finish their open requests, and are stopped, except those that must exit with 0 once;
//   * the `ready` of each node must succeed, and then `final`;
//   * at the end, each node must be running, or have exited with 0.
// Nothing is required of the programs on a host that stays down.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "checks/checks.hpp"
#include "health/processes.hpp"
#include "health/program_states.hpp"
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
  void program_started(ProcessId process) override;
  void program_exited(ProcessId process, int code) override;
  void process_ended(ProcessId process, bool killed) override;

  void require_running(ProcessId node);
  void require_success(ProcessId process, std::string invariant);
  void begin();
  void ask_if_ready(const RunProcesses::Node& node);
  void free_tests();
  void stop_clients();
  void advance();
  void limit_attempt(ProcessId ready, Duration limit);
  void check_again_at(TimePoint when);
  TimePoint stable_from(ProcessId node) const;
  bool is_out_of_time() const;
  bool is_lost(ProcessId process) const;
  bool is_up(ProcessId node) const;
  bool is_complete() const;
  unsigned errors_of(ProcessId process) const;
  std::string describe_node_of(ProcessId ready) const;
  std::string describe(ProcessId process) const;

  sim::Simulation& simulation_;
  World& world_;
  const RunProcesses& processes_;
  ProgramStates& states_;
  Checks& checks_;
  const Duration timeout_;
  std::function<void()> before_final_;
  std::optional<TimePoint> deadline_;     // once the recovery has begun
  std::set<ProcessId> awaited_;           // must still exit with 0 in the recovery
  std::set<ProcessId> restarting_;        // nodes whose `stop` has outlasted the faults
  std::map<ProcessId, unsigned> errors_;  // exits with an error in the recovery
  bool has_final_begun_ = false;
};

}  // namespace piccolo::programs
