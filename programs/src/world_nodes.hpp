#pragma once

// What `add_node` and `add_setup` have asked of one C++ world. Helpers must come after all clients,
// so the `ready` commands and the setup are only added once `build` has returned.

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "checks/checks.hpp"
#include "output/line_patterns.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

class WorldNodes final : public Observer {
 public:
  explicit WorldNodes(sim::Simulation& simulation);
  ~WorldNodes() override;
  // Those of a simulation that is being built, or null.
  static WorldNodes* of(const sim::Simulation& simulation) noexcept;

  LinePatterns& patterns() noexcept { return patterns_; }
  void wait_for(ProcessId node, posix::Executable ready);
  void set_setup(posix::Executable command, Duration within);
  // Adds the helpers and the setup phase, if any are needed. The first processes are the nodes.
  void add_set_up(std::size_t nodes, Checks& checks);

 private:
  struct Step {
    posix::Executable command;
    ProcessId node = 0;  // of a `ready` command
    ProcessId process = 0;
    std::optional<int> exit_code = {};
  };

  void program_exited(ProcessId process, int code) override;
  bool are_all_ready() const;
  std::string describe_wait() const;

  sim::Simulation& simulation_;
  LinePatterns patterns_{simulation_};
  std::vector<Step> ready_;
  std::optional<Step> setup_;
  Duration within_ = std::chrono::minutes(2);
};

}  // namespace piccolo::programs
