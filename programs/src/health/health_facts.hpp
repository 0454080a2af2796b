#pragma once

// All that a run records about its programs, for the classes that judge them.

#include <map>
#include <memory>

#include "attempts.hpp"
#include "connections.hpp"
#include "exchanges.hpp"
#include "excuses.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/simulation.hpp"
#include "processes.hpp"
#include "program_states.hpp"
#include "requests.hpp"
#include "traffic.hpp"

namespace piccolo::programs {

// Create it after all processes, and before the observers that read it.
struct HealthFacts {
  using ResultReader = std::weak_ptr<const posix::Executable::ResultFiles::Reader>;

  // The arguments must outlive this.
  HealthFacts(sim::Simulation& simulation, const RunProcesses& all, const ProgramStates& known);

  const RunProcesses& processes;
  const ProgramStates& states;
  const std::vector<BegunFault>& faults;
  Traffic traffic;
  Connections connections;
  Requests requests;
  Exchanges exchanges;  // only recorded if there is a test suite
  Excuses excuses;
  Attempts attempts;
  std::map<ProcessId, ResultReader> result_readers;  // of the current pass of each suite
};

}  // namespace piccolo::programs
