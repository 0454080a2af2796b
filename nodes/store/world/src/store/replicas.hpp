#pragma once

// The checks of the store's members: those of consensus, and that no write outlives its connection.

#include <cstddef>
#include <cstdint>

#include "piccolo/consensus/world/consensus_checks.hpp"
#include "piccolo/node/store/store.hpp"
#include "store/checks/apart.hpp"
#include "store/checks/late_writes.hpp"

namespace piccolo::sim {

class StoreReplicas final : public ConsensusChecks {
 public:
  StoreReplicas(Simulation& sim, std::size_t nodes)
      : ConsensusChecks(sim, nodes, {"", &check_snapshot}, true), late_writes_(sim) {}

  LateWrites& late_writes() noexcept { return late_writes_; }

 private:
  static Task<std::string> check_snapshot(store::ServerFiles* files, std::uint64_t data) {
    return check_snapshot_data(files, data);
  }

  LateWrites late_writes_;
};

}  // namespace piccolo::sim
