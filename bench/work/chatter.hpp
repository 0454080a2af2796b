#pragma once

#include <cstdint>

#include "piccolo/sim/fault_set.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::bench {

struct Campaign {
  std::uint64_t seeds = 0;
  std::uint64_t events = 0;
  std::uint64_t failed = 0;  // must be 0
};

struct ChatterOptions {
  std::uint64_t nodes = 3;
  std::uint64_t first_seed = 1;
  FaultSet faults = FaultSet::none();
};

// Simulates Piccolo's node with default settings (connect to all others, one echo, hold for 5 s,
// close, wait 2 s), each node on its own host, for 60 s of virtual time. Builds, checks, heals,
// stops and destroys each world as a campaign does.
Campaign chatter(std::uint64_t seeds, const ChatterOptions& options);
// The same world, for other campaigns.
sim::WorldDescription chatter_world(const ChatterOptions& options);

// The default world of `piccolo sim`: the seed draws the times, the layout and the kernels.
Campaign drawn_clusters(std::uint64_t seeds, std::uint64_t nodes, FaultSet faults);

}  // namespace piccolo::bench
