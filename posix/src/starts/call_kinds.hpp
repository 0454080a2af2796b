#pragma once

// What the system calls of a start mean for saving it.

#include <cstddef>
#include <cstdint>

#include "starts/start_transaction.hpp"

namespace piccolo::posix {

enum class CallKind : std::uint8_t {
  own,      // concerns only the memory, the threads and the `StartWorld`
  query,    // its result depends on the kernel's state
  change,   // it also changes what the kernel keeps for this process
  outside,  // others could notice it, or it could take time
};

inline constexpr std::size_t threads_of_start_max = 64;

// Of the call in the thread's registers. A handler can still find that it ends the start.
CallKind kind_of_call(Process& process, const Thread& thread, const StartTransaction& start);

}  // namespace piccolo::posix
