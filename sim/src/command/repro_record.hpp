#pragma once

// What a repro file knows about its own run, so that a replay can tell whether it is the same.

#include "command/world_flags.hpp"
#include "piccolo/sim/detail/shrink.hpp"

namespace piccolo::sim {

// Runs the shrunk scenario as a replay will, and adds to its `repro` the trace hash, the version,
// the failed check and the digests of all inputs. `fork` is as in `CampaignOptions`.
void record_own_run(const WorldDescription& world, ShrinkResult& shrunk, bool fork);

}  // namespace piccolo::sim
