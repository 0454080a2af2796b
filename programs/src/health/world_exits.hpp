#pragma once

// Judges the exits of the nodes that `add_node` has added to a C++ world. Such a node is restarted,
// and may exit whenever a fault explains that, by the rules of `piccolo run`. Any other exit causes
// a warning, or fails the seed if the world has asked for that.

#include <cstdint>
#include <functional>
#include <set>
#include <string_view>
#include <utility>

#include "connections.hpp"
#include "excuses.hpp"
#include "piccolo/sim/simulation.hpp"
#include "processes.hpp"
#include "program_states.hpp"
#include "traffic.hpp"

namespace piccolo::programs {

class WorldExits final : public Observer {
 public:
  // The references must outlive this. An exit of one of the `strict` nodes fails the seed. `warned`
  // is called for each other exit that has no explanation.
  WorldExits(sim::Simulation& simulation, const RunProcesses& processes,
             const ProgramStates& states, std::set<ProcessId> strict,
             std::function<void(ProcessId)> warned);

 private:
  void process_asked_to_stop(ProcessId process) override;
  void process_ended(ProcessId process, bool killed) override;
  void program_exited(ProcessId process, int code) override;

  void count(std::string_view counter, std::uint64_t& exits);
  bool waits_for_others(const RunProcesses::Node& node) const;
  bool has_unplanned_fault(HostId host) const;

  sim::Simulation& simulation_;
  World& world_;
  const RunProcesses& processes_;
  const ProgramStates& states_;
  const std::set<ProcessId> strict_;
  const std::function<void(ProcessId)> warned_;
  Traffic traffic_{world_};
  Connections connections_{world_};
  Excuses excuses_{simulation_, processes_, connections_};
  std::set<HostId> interrupted_;  // a process on them was killed or asked to stop
  std::uint64_t excused_ = 0;
  std::uint64_t forbidden_ = 0;
  std::set<std::pair<ProcessId, int>> listed_;  // nodes and their exit codes
};

}  // namespace piccolo::programs
