#pragma once

// Where, how often and for how long a seed preempts threads. docs/internals/scheduler.md gives the
// reasons.

#include <cstdint>
#include <optional>

#include "piccolo/core/random.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/detail/preemptions.hpp"

namespace piccolo::posix {

// A thread is preempted at one in `rarity` of its first passes of a point, and ever more rarely
// after those. A rarity of 0 means never.
struct PreemptionRate {
  explicit operator bool() const noexcept { return rarity != 0; }
  bool preempts(Draws& random, std::uint64_t pass) const noexcept;

  std::uint32_t rarity = 0;
  std::uint32_t first_passes = 4;
  std::uint32_t shortening = 1;  // divides the longest delay
};

struct SchedulingPolicy {
  SchedulingPolicy(std::uint64_t seed, const piccolo::detail::Preemptions& plan) noexcept;

  // Below a microsecond, the thread only gets a lower priority than all others.
  // That is pointless unless one of them can run.
  Duration length(Draws& random, Duration longest, bool can_others_run) const noexcept;
  static constexpr Duration shortest_delay = std::chrono::microseconds(1);

  PreemptionRate at_calls;
  PreemptionRate at_wakes;         // after a call that has woken or created a thread
  PreemptionRate at_atomics;       // and other points that synchronise
  PreemptionRate at_accesses;      // also at call instructions
  std::uint32_t point_rarity = 1;  // a window looks at one in so many of those points
  bool spares_half = false;        // of the threads
  unsigned delay_halvings = 0;     // how far delays stay below the longest

  // If set, it preempts only at the few points of this turn, at the rate of `at_accesses`.
  std::optional<std::uint64_t> point_turn;
  bool has_priorities = true;  // see `length`

  // What the breakpoints may cost.
  std::uint64_t sampled_bytes = 0;  // of the code of each file
  bool samples_libraries = false;
  bool samples_c_library = false;
  std::uint32_t passes_per_point = 0;  // for each thread, in each window
  std::int64_t passes = 0;             // in all, at first
  std::int64_t calls_per_pass = 0;     // so many system calls earn another one
};

}  // namespace piccolo::posix
