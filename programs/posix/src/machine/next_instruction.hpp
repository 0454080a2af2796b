#pragma once

// The instruction at which a thread has stopped, and the memory that it is about to access. The
// memory of the thread must be at its addresses.

#include <Zydis/DecoderTypes.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "machine/cpu.hpp"

namespace piccolo::posix {

struct MemoryAccess {
  std::uint64_t address = 0;
  std::size_t size = 0;
  bool writes = false;
};

class NextInstruction {
 public:
  using Bytes = std::array<std::byte, ZYDIS_MAX_INSTRUCTION_LENGTH>;

  // Empty for an invalid instruction, such as one that the loader has patched, and for a
  // breakpoint.
  static std::optional<NextInstruction> of(const CpuState& cpu) noexcept;

  const Bytes& bytes() const noexcept { return bytes_; }  // and those after it
  const ZydisDecodedInstruction& decoded() const noexcept { return decoded_; }
  std::span<const ZydisDecodedOperand> operands() const noexcept {
    return std::span(operands_).first(decoded_.operand_count);
  }
  bool is_atomic() const noexcept;  // as that which takes a lock is
  // False if a single step would change what it does.
  bool can_be_stepped() const noexcept;
  // Empty if its operands do not tell all that it uses.
  std::optional<std::vector<MemoryAccess>> accesses(const CpuState& cpu) const;
  MemoryAccess access_of(const ZydisDecodedOperand& operand, const CpuState& cpu) const noexcept;

 private:
  Bytes bytes_{};
  ZydisDecodedInstruction decoded_{};
  std::array<ZydisDecodedOperand, ZYDIS_MAX_OPERAND_COUNT> operands_{};
};

// By their numbers in instructions.
inline constexpr std::array general_registers{
    &CpuState::rax, &CpuState::rcx, &CpuState::rdx, &CpuState::rbx, &CpuState::rsp, &CpuState::rbp,
    &CpuState::rsi, &CpuState::rdi, &CpuState::r8,  &CpuState::r9,  &CpuState::r10, &CpuState::r11,
    &CpuState::r12, &CpuState::r13, &CpuState::r14, &CpuState::r15};

// The index in `general_registers` of the register that contains this one; empty for others.
std::optional<std::size_t> number_of(ZydisRegister name) noexcept;

}  // namespace piccolo::posix
