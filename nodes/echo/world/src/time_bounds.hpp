#pragma once

// Compares virtual time with a time that a node measures on its own clock.

#include "piccolo/sim/simulation.hpp"

namespace piccolo::sim {

// True if less than `least` has passed for the node, even on a clock that is 10 % fast.
inline bool is_early(Duration passed, Duration least) { return passed < least - least / 8; }

// True if the process has had more than `most` since then, even on a clock that is 10 % slow, and
// without its pauses.
inline bool is_late(const Simulation& sim, ProcessId process, TimePoint since, TimePoint now,
                    Duration most) {
  // Kernels wake readers late.
  constexpr Duration slack = std::chrono::milliseconds(100);
  const Duration allowed = most + most / 8 + slack;
  return now - since > allowed && now - since - sim.paused(process, since) > allowed;
}

}  // namespace piccolo::sim
