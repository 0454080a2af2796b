#pragma once

// System calls: what a program asks of the simulated kernel.

#include <cstdint>
#include <limits>

namespace piccolo::posix {

class Process;
class Thread;

// The result of a call as the kernel returns it, with errors as negative numbers, or one of these:
using SysResult = std::int64_t;

// The call cannot complete yet. The thread has been told what to wait for, and must make the call
// again after that.
inline constexpr std::int64_t call_waits = std::numeric_limits<std::int64_t>::min();

// `Thread::rest_of_call` has the rest of the call, and its result.
inline constexpr std::int64_t call_continues = call_waits + 1;

// Makes the call that is in the thread's registers.
SysResult make_call(Process& process, Thread& thread);

// Whether the call continues after a signal handler with SA_RESTART (signal(7)).
bool is_repeated_after_signal(std::uint64_t number) noexcept;

}  // namespace piccolo::posix
