#pragma once

// Instructions whose results differ between runs or machines: the processor stops at them, and the
// program gets numbers of the simulation instead. For signal handlers: needs no thread-local
// storage.

#include <ucontext.h>

#include "machine/cpu.hpp"
#include "piccolo/os/signal_safe.hpp"

namespace piccolo::posix {

// If the registers point to rdtsc, rdtscp, rdpid, rdrand, rdseed, cpuid or xgetbv, sets its result
// and skips it.
PICCOLO_SIGNAL_SAFE bool emulate(greg_t* registers, CpuState& cpu) noexcept;
// The same for `pause`, with which programs spin, and for the end of its stub.
PICCOLO_SIGNAL_SAFE bool emulate_pause(greg_t* registers) noexcept;

}  // namespace piccolo::posix
