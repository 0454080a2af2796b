#pragma once

// Segmentation faults that are part of the simulation, and that no program may see.

#include <ucontext.h>

#include <cstdint>

#include "machine/cpu.hpp"
#include "piccolo/os/signal_safe.hpp"

namespace piccolo::posix {

struct PageFault {
  std::uint64_t address = 0;
  int access = 0;  // PROT_READ, PROT_WRITE or PROT_EXEC
  std::uint64_t instruction = 0;
};

// `repair` returns true if the instruction can be repeated. It interrupts a program, or the
// simulator while it uses the memory of one, so it may allocate and use thread-local storage.
void repair_faults_with(bool (*repair)(const PageFault&) noexcept) noexcept;

// For the handler of SIGSEGV. `state` is null unless a program runs. Returns whether the code can
// continue with these registers.
PICCOLO_SIGNAL_SAFE bool hide_fault(greg_t* registers, const CpuState* state) noexcept;

}  // namespace piccolo::posix
