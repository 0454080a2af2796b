#pragma once

// The sizes at which a member divides or limits its work.

#include <cstddef>

#include "piccolo/consensus/detail/links.hpp"
#include "piccolo/core/probes.hpp"
#include "piccolo/node/raft/raft.hpp"

namespace piccolo::consensus {

struct Sizes {
  // Chooses small sizes in some simulations, so that little data reaches each of them.
  void shrink_in_simulations(const Probes& probes);

  raft::Limits consensus;
  LinkOptions links;
  std::size_t batch_bytes = std::size_t{1} << 20U;  // of the commands that share an entry
  // Entries that are applied between two events. More would delay heartbeats.
  std::size_t apply_bytes = std::size_t{1} << 20U;
  // Entries that are kept before a snapshot, so that a member that is a little behind does not need
  // the snapshot: twice what can be on its way to it.
  std::size_t kept_bytes = 2 * raft::Limits().in_flight_bytes;
  // A snapshot is due when the log has grown by `log_bytes` plus this fraction of the last
  // snapshot.
  std::uint64_t snapshot_divisor = 4;
  std::size_t slice_bytes = std::size_t{64} << 10U;  // of a snapshot
};

}  // namespace piccolo::consensus
