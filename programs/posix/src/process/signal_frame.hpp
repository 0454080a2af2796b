#pragma once

// What a signal handler finds on its stack, with the layout of Linux on x86-64. The frame is the
// only copy of the interrupted state, so a handler can change it, unwind through it, or leave it
// with longjmp(3).

#include <csignal>
#include <cstdint>

#include "process/process.hpp"

namespace piccolo::posix {

// Makes the thread continue in the handler, with the frame at its stack pointer. `blocked` is the
// mask that the frame restores. False if the stack has no room; the thread is then unchanged.
bool enter_handler(Process& process, Thread& thread, const siginfo_t& info,
                   const SignalAction& action, SignalSet blocked);

// rt_sigreturn(2). False if the frame is not valid.
bool leave_handler(Process& process, Thread& thread);

// Whether memory still holds the frame that has interrupted this state.
bool has_signal_frame(Process& process, std::uint64_t address, const CpuState& interrupted);

}  // namespace piccolo::posix
