#pragma once

// The phase before the faults. On each host, the `init` commands run one after the other, and then
// the nodes start. When each `ready` has succeeded, `setup` runs. A failure is the user's mistake.

#include <deque>
#include <map>
#include <set>
#include <string>

#include "piccolo/sim/simulation.hpp"
#include "processes.hpp"
#include "program_states.hpp"

namespace piccolo::programs {

class SetUp final : public Observer {
 public:
  // The run gets no such phase if there is nothing to wait for. The arguments must outlive this.
  SetUp(sim::Simulation& simulation, const RunProcesses& processes, const ProgramStates& states,
        Duration timeout);

 private:
  void program_exited(ProcessId process, int code) override;

  void advance_host(HostId host);
  void advance();
  void reject_exit(ProcessId process);
  std::string explain_timeout() const;

  sim::Simulation& simulation_;
  World& world_;
  const RunProcesses& processes_;
  const ProgramStates& states_;
  const Duration timeout_;
  std::map<HostId, std::deque<ProcessId>> inits_;  // not done yet, for hosts that have not started
  std::set<ProcessId> awaited_;                    // `ready` commands that have not succeeded
  bool is_done_ = false;
};

}  // namespace piccolo::programs
