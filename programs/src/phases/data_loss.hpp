#pragma once

// Destroys the data of all nodes in a control run: they restart with the disks that they had when
// the setup ended. So they keep their schema and can answer, but lack all that clients have
// written.

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "checks/checks.hpp"
#include "piccolo/net_sim/disk_image.hpp"
#include "piccolo/sim/simulation.hpp"
#include "processes.hpp"

namespace piccolo::programs {

// A history is checked while the clients run, so some of its writes are followed by a loss. This
// counter of the run says how many.
inline constexpr std::string_view lost_calls_counter = "losses after a `@call`";

class DataLoss final : public Observer {
 public:
  // The references must outlive this.
  DataLoss(sim::Simulation& simulation, const RunProcesses& processes, const Checks& checks);

  // Call it in an action.
  void destroy();

 private:
  void process_started(ProcessId process) override;
  void program_wrote(ProcessId process, const ProgramLine& line) override;

  void destroy_between_calls();

  sim::Simulation& simulation_;
  World& world_;
  const RunProcesses& processes_;
  const Checks& checks_;
  std::map<HostId, DiskImage> images_;
  std::vector<InjectedFault> pauses_;  // of the clients
  std::uint64_t lost_calls_ = 0;
  std::uint64_t next_write_ = 1;  // the number of the write that is lost next
};

}  // namespace piccolo::programs
