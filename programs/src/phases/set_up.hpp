#pragma once

// The phase before the faults. A node waits for its `depends_on`. On each host, the `init` commands
// run one after the other, and then the nodes start. When each `ready` and each job has succeeded,
// `setup` runs. A failure is the user's mistake.

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "health/processes.hpp"
#include "health/program_states.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

class SetUp final : public Observer {
 public:
  // The run gets no such phase if there is nothing to wait for. The arguments must outlive this.
  SetUp(sim::Simulation& simulation, const RunProcesses& processes, const ProgramStates& states,
        Duration timeout);

  // `action` is called at time 0, if the run has this phase.
  void when_done(std::function<void()> action) { when_done_ = std::move(action); }

 private:
  enum class Stage : std::uint8_t { waiting, initialising, initialised, started, ready };
  struct Step {
    const RunProcesses::Node* node = nullptr;
    HostId host = 0;
    Stage stage = Stage::waiting;
  };

  void program_exited(ProcessId process, int code) override;

  void node_exited(Step& step, int code);
  void reach(Step& step, Stage stage);
  void advance();
  bool advance(Step& step);
  bool are_dependencies_met(const Step& step) const;
  bool are_all_ready() const;
  void finish();
  void reject_exit(ProcessId process);
  std::string explain_timeout() const;

  sim::Simulation& simulation_;
  World& world_;
  const RunProcesses& processes_;
  const ProgramStates& states_;
  const Duration timeout_;
  std::vector<Step> steps_;  // by host
  std::function<void()> when_done_;
  bool is_done_ = false;
};

}  // namespace piccolo::programs
