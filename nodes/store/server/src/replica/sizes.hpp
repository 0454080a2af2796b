#pragma once

// The sizes at which a member of the store divides or limits its work.

#include <cstddef>
#include <cstdint>

#include "piccolo/consensus/detail/sizes.hpp"
#include "piccolo/core/probes.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/node/store/keyspace.hpp"

namespace piccolo::store {

struct Sizes : consensus::Sizes {
  // Simulations also choose small ones, so that little data reaches each of them.
  Sizes(const Probes& probes, const StoreConfig& config);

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
