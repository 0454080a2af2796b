#pragma once

// The key `actions`: commands that faults start beside a node. They may fail, but a campaign in
// which one has only failed has not tested it.

#include <map>
#include <string>

#include "health/program_states.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

class Actions final : public Observer {
 public:
  // `states` must outlive this, and know each helper.
  Actions(sim::Simulation& simulation, const ProgramStates& states);

  void add(ProcessId node, ProcessId helper);

 private:
  void program_started(ProcessId process) override;
  void program_exited(ProcessId process, int code) override;

  sim::Simulation& simulation_;
  const ProgramStates& states_;
  std::map<ProcessId, std::string> commands_;  // by helper
  std::map<std::string, bool> has_succeeded_;  // by command, once it has started on any host
};

}  // namespace piccolo::programs
