#pragma once

// What a thread does with a signal: it runs the handler, or stops or ends its process.

#include "process/process.hpp"

namespace piccolo::posix {

// Acts on the next signal of the thread. False if it has none. Throws as `report_crash`.
bool deliver_signal(Process& process, Thread& thread);

// Delivers the signal for a fault of the thread. If it is blocked or ignored, the process ends.
void raise_fault(Process& process, Thread& thread, CpuFault fault);

// As Linux reports memory of the thread that it cannot use, such as a damaged signal frame.
inline constexpr CpuFault protection_fault{SIGSEGV, SI_KERNEL};

}  // namespace piccolo::posix
