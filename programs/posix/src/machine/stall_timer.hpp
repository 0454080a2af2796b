#pragma once

// A real timer that ticks every few milliseconds of processor time while programs run on this
// thread. A program that makes no system call between two ticks stops as `stalled`.

#include <csignal>

#include "machine/cpu.hpp"
#include "piccolo/os/signal_safe.hpp"

namespace piccolo::posix {

// gdb passes it on without stopping.
inline constexpr int stall_signal = SIGVTALRM;

// If the machine has no timer left, programs run without one.
void start_stall_timer() noexcept;
PICCOLO_SIGNAL_SAFE void stop_stall_timer(RunningCpu& cpu) noexcept;

}  // namespace piccolo::posix
