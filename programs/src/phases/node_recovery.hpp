#pragma once

// Judges whether the nodes recover from the faults, in `piccolo run` and in a C++ world alike:
//   * `NAME becomes ready`: the `ready` command of each node must succeed again;
//   * `NAME keeps running`: at the end, each node must be running, or have exited with 0.
// Nothing is required of a node whose host stays faulty.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "health/processes.hpp"
#include "health/program_states.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

class NodeRecovery final : public Observer {
 public:
  // What is required of a node, from the most to the least.
  enum class Duty : std::uint8_t {
    must_stay_up,
    should_stay_up,  // otherwise there is a warning
    becomes_ready,
    none,
  };

  // How the rest of the recovery takes part. Each function can be null.
  struct Rest {
    std::function<bool()> is_complete = nullptr;  // the nodes must stay up until it is
    std::function<void()> advance = nullptr;      // called when `are_ready` may have changed
    std::function<void()> timed_out = nullptr;    // called before the verdicts of this class
  };

  // The references must outlive this. Each node begins with the duty `must_stay_up`.
  NodeRecovery(sim::Simulation& simulation, const std::vector<RunProcesses::Node>& nodes,
               ProgramStates& states, Duration timeout, Rest rest);

  // A duty can only become less strict.
  void lower_duty(ProcessId node, Duty duty);
  // Call it when the faults end.
  void begin();
  // Starts the `ready` command of this node, if it has not succeeded yet and is not running.
  void ask_again(ProcessId node);
  bool are_ready() const noexcept { return awaited_.empty() && restarting_.empty(); }

 private:
  void program_started(ProcessId process) override;
  void program_exited(ProcessId process, int code) override;

  void require(const RunProcesses::Node& node, const std::string& what, sim::Condition comes_true,
               sim::State state);
  bool has_stayed_up(ProcessId node);
  void advance() const;
  void ask_if_ready(const RunProcesses::Node& node);
  void limit_attempt(ProcessId ready, Duration limit);
  void check_again_at(TimePoint when);
  TimePoint stable_from(ProcessId node) const;
  bool is_out_of_time() const;
  bool is_up(ProcessId node) const;
  bool is_complete() const;
  std::string describe(ProcessId node) const;
  std::string describe_ready(const RunProcesses::Node& node) const;

  sim::Simulation& simulation_;
  World& world_;
  const std::vector<RunProcesses::Node>& nodes_;
  ProgramStates& states_;
  const Duration timeout_;
  const Rest rest_;
  std::map<ProcessId, Duty> duties_;
  std::optional<TimePoint> deadline_;  // once the recovery has begun
  std::set<ProcessId> awaited_;        // the `ready` commands that must still succeed
  std::set<ProcessId> restarting_;     // nodes whose `stop` has outlasted the faults
};

}  // namespace piccolo::programs
