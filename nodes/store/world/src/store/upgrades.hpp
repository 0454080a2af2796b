#pragma once

// Some nodes begin with an older data version, and are restarted with the newest during the faults:
//   versions   no entry is committed whose version a member does not know

#include <cstddef>
#include <string>
#include <vector>

#include "piccolo/node/store/link_messages.hpp"
#include "piccolo/sim/simulation.hpp"
#include "store/machines.hpp"
#include "store/workload/workload.hpp"

namespace piccolo::sim {

class StoreUpgrades {
 public:
  explicit StoreUpgrades(Simulation& sim) noexcept : sim_(sim) {}

  // Without this call, all nodes have the newest version from the start.
  void plan(StoreMachines& machines, const StoreWorkload& workload);
  // Those of the current process, which is a node that starts.
  store::ProtocolVersions versions_at_start();

 private:
  struct Node {
    TimePoint upgraded_at;
    std::size_t old_version = 1;
    bool is_old = true;
  };

  std::string old_member(const StoreWorkload& workload) const;

  Simulation& sim_;
  std::vector<Node> nodes_;
};

}  // namespace piccolo::sim
