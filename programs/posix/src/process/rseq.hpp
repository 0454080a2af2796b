#pragma once

// rseq(2): sequences of instructions that start over if something interrupts them.

#include <cstdint>

#include "process/process.hpp"

namespace piccolo::posix {

// struct rseq.
struct RseqArea {
  std::uint32_t processor_at_start = 0;
  std::uint32_t processor = 0;
  std::uint64_t sequence = 0;
  std::uint32_t flags = 0;
  std::uint32_t node = 0;
  std::uint64_t padding = 0;
};

// Writes the number of the thread's processor, which is the first one that it may use. False if
// the registered area cannot be written.
bool update_rseq(Process& process, const Thread& thread);

// Call it before a signal handler or another thread interrupts the thread. False if its description
// of the current sequence is not valid.
bool abort_rseq(Process& process, Thread& thread);

}  // namespace piccolo::posix
