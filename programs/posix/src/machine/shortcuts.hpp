#pragma once

// Counts how often this thread has used each of the kernel's tricks for speed. No program can see
// one, so without these counts no test would notice that one has stopped working.

#include <cstdint>

namespace piccolo::posix {

struct ShortcutCounts {
  std::uint64_t linked_programs = 0;  // starts that copied one
  std::uint64_t known_patch_sites = 0;
  std::uint64_t known_code_points = 0;
  std::uint64_t known_shapes = 0;  // of instructions
  std::uint64_t spare_pages = 0;   // of a dead process, for a start
  std::uint64_t parked_pages = 0;  // of a dead process, for a fork
  std::uint64_t swapped_runs = 0;
  std::uint64_t watched_swaps = 0;  // that skipped unwritten pages
  std::uint64_t late_moves = 0;     // of mappings that stayed parked until a fault
  std::uint64_t padded_heaps = 0;
  // The single steps of all turns of polling threads. Here the trick is to need few of them.
  std::uint64_t steps_of_turns = 0;
};

inline constinit thread_local ShortcutCounts shortcuts;

}  // namespace piccolo::posix
