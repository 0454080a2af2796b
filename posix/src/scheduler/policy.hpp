#pragma once

// Where, how often and for how long a seed preempts threads. docs/internals/scheduler.md gives the
// reasons.

#include <cstdint>

#include "piccolo/core/random.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo::posix {

struct SchedulingPolicy {
  SchedulingPolicy(std::uint64_t seed, bool is_stress_test) noexcept;

  // A thread that passes a point for the `count`th time is preempted about once in `rarity` times
  // at first, and ever more rarely after that. A rarity of 0 means never, and 1 lasts longer.
  static bool preempts(Draws& random, std::uint32_t rarity, std::uint64_t count) noexcept;
  // Below a microsecond, the thread only gets a lower priority than all others.
  Duration length(Draws& random, Duration longest) const noexcept;
  static constexpr Duration shortest_delay = std::chrono::microseconds(1);

  std::uint32_t call_rarity = 0;
  std::uint32_t wake_rarity = 0;  // after a call that has woken or created a thread
  std::uint32_t atomic_rarity = 0;
  std::uint32_t access_rarity = 0;  // also of call instructions
  std::uint32_t point_rarity = 1;   // a window looks at one in so many of those points
  bool spares_half = false;         // of the threads
  unsigned delay_halvings = 0;      // how far delays stay below the longest

  // What the breakpoints may cost.
  std::uint64_t sampled_bytes = 0;  // of the code of each file
  bool samples_c_library = false;
  std::uint32_t passes_per_point = 0;  // for each thread, in each window
  std::int64_t passes = 0;             // in all, at first
  std::int64_t calls_per_pass = 0;     // so many system calls earn another one
};

}  // namespace piccolo::posix
