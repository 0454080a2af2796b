#pragma once

// Lets a control run destroy the data of the nodes. It remembers their disks at the end of the
// setup, and later restarts the nodes with those disks. So the nodes keep their schema and can
// answer, but they lack everything that the clients have written.

#include <map>
#include <vector>

#include "piccolo/net_sim/disk_image.hpp"
#include "piccolo/net_sim/world.hpp"

namespace piccolo::sim {

class DiskSnapshot {
 public:
  // Copies the disks as they are now. The world must outlive this.
  DiskSnapshot(World& world, const std::vector<ProcessId>& nodes);

  // Kills all processes on the hosts of the nodes, replaces the disks, and starts the nodes and the
  // killed processes again. A host without power stays off. Call it in an action.
  void restart_nodes() const;

 private:
  World& world_;
  std::map<HostId, DiskImage> of_hosts_;     // which unchanged programs use
  std::map<ProcessId, DiskImage> of_nodes_;  // their `Env::storage`
};

}  // namespace piccolo::sim
