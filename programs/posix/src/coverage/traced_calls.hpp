#pragma once

// Finds out which calls a function would make, and with which arguments, without running it. This
// interprets the few integer instructions that a loop over constant tables needs, and skips the
// calls themselves.

#include <cstdint>
#include <vector>

#include "coverage/linked_file.hpp"

namespace piccolo::posix {

// The first three arguments of a call.
struct TracedCall {
  std::uint64_t first = 0;
  std::uint64_t second = 0;
  std::uint64_t third = 0;
};

struct TracedCalls {
  std::vector<TracedCall> all;
  bool is_complete = false;  // false after an unknown instruction, or too many steps
};

// A jump to another function, which is a tail call, ends the trace as its last call.
TracedCalls trace_calls(const LinkedFile& file, std::uint64_t function, std::uint64_t steps_max);

}  // namespace piccolo::posix
