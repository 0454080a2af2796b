#pragma once

// The programs that use the group in a run: the clients, and the administrator.

#include <cstddef>
#include <string>

#include "group.hpp"
#include "piccolo/node/store/server_files.hpp"

namespace piccolo::replication::detail {

// What they share. All of it lives as long as the run.
struct Stage {
  sim::Simulation& sim;
  sim::ConsensusChecks& checks;
  Referee& referee;
  Group& group;
  bool has_old = false;
  // After the faults: the healthy members are no majority, so nothing needs to work again.
  sim::Condition is_hopeless = nullptr;
  // The user may add further programs. Their checks would not expect a restore or a divergence.
  std::size_t own_processes = 0;
  bool has_divergence = false;

  bool is_alone() const { return sim.world().process_count() == own_processes; }
  bool is_calm() const { return sim.healed() && !group.awaits_restore(); }
};

// clients.cpp. Returns a condition that is true when all clients have been served after the faults.
sim::Condition add_clients(const Stage& stage);

// features.cpp. Adds the checks of timers, watches and leader tasks, and then the user's own parts.
// `is_at_rest` is true when the world's clients and its administrator have finished.
void add_features(const Stage& stage, const sim::Condition& is_at_rest);

// stragglers.cpp. Until the faults end, it sends old commands again, as a slow network could.
Task<void> send_stragglers(Env& env, const Stage* stage);

// administrator.cpp. It changes the members, restarts them, wipes their disks, sets their clocks
// wrongly, takes backups and restores one.
// Returns a condition that is true when it has brought back all members after the faults.
sim::Condition add_administrator(const Stage& stage);
// Loads the snapshot of opened files, and checks its state. Returns what is wrong, or an empty
// string.
Task<std::string> check_snapshot(Referee* referee, store::ServerFiles* files);

}  // namespace piccolo::replication::detail
