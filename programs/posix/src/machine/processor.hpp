#pragma once

// The processor that programs see on every machine: x86-64-v3 with AES and PCLMULQDQ, four cores,
// under the name of AMD's first Zen. Libraries choose their code by it, so that they run the same
// instructions everywhere. Features that this machine lacks are left out.

#include <cstdint>

#include "piccolo/os/signal_safe.hpp"

namespace piccolo::posix {

struct CpuidLeaf {
  std::uint32_t eax = 0;
  std::uint32_t ebx = 0;
  std::uint32_t ecx = 0;
  std::uint32_t edx = 0;
};

PICCOLO_SIGNAL_SAFE CpuidLeaf simulated_cpuid(std::uint32_t leaf, std::uint32_t subleaf) noexcept;

// XCR0: the registers of x87, SSE and AVX.
inline constexpr std::uint64_t simulated_state_components = 7;

}  // namespace piccolo::posix
