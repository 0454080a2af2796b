#pragma once

// Many services have no health check, but a test that runs before they are up fails without a bug.
// So the setup waits until each node with an image and without `ready` listens for other hosts, has
// finished, or has run for a while.

#include <map>

#include "health/processes.hpp"
#include "health/program_states.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

class StartUp final : public Observer {
 public:
  static bool is_awaited(const RunProcesses::Node& node);

  // The arguments must outlive this.
  StartUp(sim::Simulation& simulation, const RunProcesses& processes, const ProgramStates& states);

  // A job that ends when they are up, or after `limit`. If one keeps failing although it needs no
  // other host, the run is rejected.
  Program wait(Duration limit);

 private:
  struct Awaited {
    bool is_listening = false;
    bool needs_others = false;
    Duration uptime{0};  // the time of the world stands still during the setup
    unsigned failures = 0;
  };

  void program_started(ProcessId process) override;
  void program_exited(ProcessId process, int code) override;
  void listening(ProcessId process, const Endpoint& local) override;
  void connecting(ProcessId process, const Endpoint& remote) override;

  Task<void> poll(Env& env, Duration limit);
  Awaited* find(ProcessId process);

  sim::Simulation& simulation_;
  const ProgramStates& states_;
  std::map<ProcessId, Awaited> awaited_;
};

}  // namespace piccolo::programs
