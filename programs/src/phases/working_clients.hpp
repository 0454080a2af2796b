#pragma once

// A client may fail during the faults. But a campaign in which one does nothing else has not tested
// what its user thinks, and does not pass.

#include <map>
#include <string_view>

#include "piccolo/sim/simulation.hpp"
#include "processes.hpp"
#include "program_states.hpp"

namespace piccolo::programs {

class WorkingClients final : public Observer {
 public:
  // `states` must outlive this.
  WorkingClients(sim::Simulation& simulation, const RunProcesses& processes,
                 const ProgramStates& states);

 private:
  struct Client {
    bool has_failed = false;
    bool has_worked = false;
  };

  void program_printed(ProcessId process, std::string_view line) override;
  void program_exited(ProcessId process, int code) override;

  sim::Simulation& simulation_;
  const ProgramStates& states_;
  std::map<ProcessId, Client> clients_;
};

}  // namespace piccolo::programs
