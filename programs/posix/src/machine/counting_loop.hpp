#pragma once

// A loop that counts while it waits for a change of memory: `while (!stop) ++count`.
//
// It never returns to an earlier state, and its count depends on when a real timer interrupted it.
// But if counters only flow into counters, and never into a branch or an address, the loop would go
// on forever, and its later states can be computed. So it is moved forward to a round count, which
// is the same wherever the search began.

#include <cstdint>
#include <vector>

#include "machine/cpu.hpp"
#include "machine/next_instruction.hpp"

namespace piccolo::posix {

struct CountingLoop {
  // `stalled` if the thread is not in such a loop, `spins` if it is, or any other stop that it has
  // reached.
  CpuStop stop{CpuStop::Reason::stalled, {}};
  std::vector<MemoryAccess> watched = {};  // what the loop accesses, apart from its counters
};

// The thread has just executed the instructions at `path`, and is at the first of them again.
CountingLoop follow_counting_loop(CpuState& cpu, const std::vector<std::uint64_t>& path);

}  // namespace piccolo::posix
