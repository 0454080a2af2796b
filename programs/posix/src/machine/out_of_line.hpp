#pragma once

// Continues a thread at a breakpoint without lifting that for a single step, which would cost
// another signal. A call is emulated, and other instructions run from a copy.

#include <optional>

#include "machine/cpu.hpp"
#include "machine/next_instruction.hpp"

namespace piccolo::posix {

// Like `run_until_call`, with `next` in place of the bytes at rip. No stop is ever in the copy.
// Empty if the instruction needs a single step after all; then nothing has changed.
std::optional<CpuStop> run_out_of_line(CpuState& cpu, const NextInstruction& next) noexcept;

}  // namespace piccolo::posix
