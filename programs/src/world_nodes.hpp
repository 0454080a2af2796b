#pragma once

// What `add_node` and `add_setup` have asked of one C++ world. Helpers must come after all clients,
// so the `ready` commands, the setup and the judges are only added once `build` has returned.

#include <chrono>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checks/checks.hpp"
#include "health/processes.hpp"
#include "output/line_patterns.hpp"
#include "phases/node_recovery.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

class WorldNodes final : public Observer {
 public:
  explicit WorldNodes(sim::Simulation& simulation);
  ~WorldNodes() override;
  // Those of a simulation that is being built, or null.
  static WorldNodes* of(const sim::Simulation& simulation) noexcept;

  // `section` has its patterns, and must outlive this.
  void add(ProcessId node, const sim::ProgramSection& section, bool must_keep_running);
  void wait_for(ProcessId node, posix::Executable ready);
  void set_setup(posix::Executable command, Duration within);
  // Adds the helpers, the setup phase if one is needed, and the judges of the nodes. The first
  // processes are the nodes.
  void finish(std::size_t nodes, Checks& checks);

 private:
  struct Step {
    posix::Executable command;
    ProcessId node = 0;  // of a `ready` command
    ProcessId process = 0;
    std::optional<int> exit_code = {};
  };

  void program_exited(ProcessId process, int code) override;
  void process_started(ProcessId process) override;
  void process_asked_to_stop(ProcessId process) override { taken_down_.insert(process); }
  void process_ended(ProcessId process, bool killed) override;

  void add_set_up(std::size_t nodes, Checks& checks);
  void add_judges();
  void begin_recovery();
  void exempt_if_left_down(ProcessId node);
  bool are_all_ready() const;
  std::string describe_wait() const;

  sim::Simulation& simulation_;
  LinePatterns patterns_{simulation_};
  RunProcesses processes_;  // only the nodes of `add_node`
  std::set<ProcessId> must_keep_running_;
  std::set<ProcessId> taken_down_;  // killed or asked to stop since their last start
  NodeRecovery* recovery_ = nullptr;
  std::vector<Step> ready_;
  std::optional<Step> setup_;
  Duration within_ = std::chrono::minutes(2);
};

}  // namespace piccolo::programs
