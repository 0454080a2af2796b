#pragma once

// The sizes at which a member divides or limits its work.

#include <cstddef>
#include <cstdint>

#include "piccolo/core/probes.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/node/raft/raft.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "piccolo/node/store/links.hpp"
#include "replica/waiting_commands.hpp"

namespace piccolo::store {

struct Sizes {
  // Simulations also choose small ones, so that little data reaches each of them.
  Sizes(const Probes& probes, const StoreConfig& config);

  raft::Limits consensus;
  LinkOptions links;
  std::size_t batch_bytes = WaitingCommands::default_batch_bytes;
  // Entries that are applied between two events. More would delay heartbeats.
  std::size_t apply_bytes = std::size_t{1} << 20U;
  // Entries that are kept before a snapshot, so that a member that is a little behind does not need
  // the snapshot: twice what can be on its way to it.
  std::size_t kept_bytes = 2 * raft::Limits().in_flight_bytes;
  std::size_t slice_bytes = Keyspace::default_slice_bytes;
  std::size_t replies_bytes = replies_bytes_max;
  std::size_t tables = Keyspace::tables_max;
  // Of writes that wait for their entry. Further ones must try again.
  std::size_t waiting_bytes;
  // See `EntryHeader`. Members of data version 4 apply an entry without pauses, within a fifth of
  // `leader_timeout`.
  std::uint64_t transaction_work;
  std::uint64_t entry_work;
  // A transaction is parsed several times. From this size on, other tasks run in between.
  std::size_t long_request_bytes = std::size_t{2} << 20U;
  std::uint64_t work_between_pauses = 64 << 10;  // at least; it counts as one step
  // Scripts pause by the clock, which stands still in a simulation. So they also pause after so
  // many steps, and then after ever more.
  std::uint64_t first_script_slice_steps = 1'000'000;
  Duration script_pause{0};
};

}  // namespace piccolo::store
