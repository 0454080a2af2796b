#include "machine/next_instruction.hpp"

#include <Zydis/Decoder.h>
#include <Zydis/Register.h>

#include <algorithm>

#include "machine/guard.hpp"

namespace piccolo::posix {

std::optional<std::size_t> number_of(ZydisRegister name) noexcept {
  const ZydisRegister whole = ZydisRegisterGetLargestEnclosing(ZYDIS_MACHINE_MODE_LONG_64, name);
  if (whole < ZYDIS_REGISTER_RAX || whole > ZYDIS_REGISTER_R15) return std::nullopt;
  return static_cast<std::size_t>(whole - ZYDIS_REGISTER_RAX);
}

std::optional<NextInstruction> NextInstruction::of(const CpuState& cpu) noexcept {
  NextInstruction next;
  Bytes& code = next.bytes_;
  std::size_t size = code.size();
  while (size > 0 && !copy_from_program(std::span(code).first(size), cpu.rip)) --size;
  ZydisDecoder decoder{};
  ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
  if (ZydisDecoderDecodeFull(&decoder, code.data(), size, &next.decoded_, next.operands_.data()) !=
          ZYAN_STATUS_SUCCESS ||
      next.decoded_.mnemonic == ZYDIS_MNEMONIC_STI) {
    return std::nullopt;
  }
  return next;
}

bool NextInstruction::is_atomic() const noexcept {
  const auto is_memory = [](const auto& each) { return each.type == ZYDIS_OPERAND_TYPE_MEMORY; };
  return (decoded_.attributes & ZYDIS_ATTRIB_HAS_LOCK) != 0 ||
         (decoded_.mnemonic == ZYDIS_MNEMONIC_XCHG && std::ranges::any_of(operands(), is_memory));
}

bool NextInstruction::can_be_stepped() const noexcept {
  constexpr std::array mnemonics{ZYDIS_MNEMONIC_PUSHF, ZYDIS_MNEMONIC_PUSHFQ,
                                 ZYDIS_MNEMONIC_POPF,  ZYDIS_MNEMONIC_POPFQ,
                                 ZYDIS_MNEMONIC_IRETQ, ZYDIS_MNEMONIC_XBEGIN};
  return std::ranges::count(mnemonics, decoded_.mnemonic) == 0 &&
         decoded_.meta.category != ZYDIS_CATEGORY_SYSCALL &&
         decoded_.meta.category != ZYDIS_CATEGORY_INTERRUPT;
}

MemoryAccess NextInstruction::access_of(const ZydisDecodedOperand& operand,
                                        const CpuState& cpu) const noexcept {
  const auto value = [&](ZydisRegister name) -> std::uint64_t {
    if (name == ZYDIS_REGISTER_RIP || name == ZYDIS_REGISTER_EIP) return cpu.rip + decoded_.length;
    const std::optional<std::size_t> number = number_of(name);
    return number ? cpu.*general_registers[*number] : 0;
  };
  MemoryAccess access{value(operand.mem.base) + value(operand.mem.index) * operand.mem.scale +
                          static_cast<std::uint64_t>(operand.mem.disp.value),
                      operand.size / 8U, (operand.actions & ZYDIS_OPERAND_ACTION_MASK_WRITE) != 0};
  if (decoded_.address_width == 32) access.address &= UINT32_MAX;
  if (operand.mem.segment == ZYDIS_REGISTER_FS) access.address += cpu.thread_storage;
  const bool pushes = operand.visibility == ZYDIS_OPERAND_VISIBILITY_HIDDEN &&
                      operand.mem.base == ZYDIS_REGISTER_RSP && access.writes;
  if (pushes) access.address = cpu.rsp - access.size;
  return access;
}

std::optional<std::vector<MemoryAccess>> NextInstruction::accesses(const CpuState& cpu) const {
  constexpr std::array mnemonics{ZYDIS_MNEMONIC_ENTER, ZYDIS_MNEMONIC_XLAT,
                                 ZYDIS_MNEMONIC_CPUID, ZYDIS_MNEMONIC_WRFSBASE,
                                 ZYDIS_MNEMONIC_RDTSC, ZYDIS_MNEMONIC_RDTSCP};
  constexpr std::size_t largest = 64;
  const auto& meta = decoded_.meta;
  const bool tests_far_bit = meta.category == ZYDIS_CATEGORY_BITBYTE &&
                             operands_[0].type == ZYDIS_OPERAND_TYPE_MEMORY &&
                             operands_[1].type == ZYDIS_OPERAND_TYPE_REGISTER;
  if (!can_be_stepped() || std::ranges::count(mnemonics, decoded_.mnemonic) > 0 || tests_far_bit ||
      meta.category == ZYDIS_CATEGORY_STRINGOP || meta.isa_ext == ZYDIS_ISA_EXT_X87 ||
      meta.isa_ext == ZYDIS_ISA_EXT_MMX) {
    return std::nullopt;
  }
  std::vector<MemoryAccess> found;
  if (decoded_.mnemonic == ZYDIS_MNEMONIC_NOP || meta.category == ZYDIS_CATEGORY_PREFETCH)
    return found;
  for (const ZydisDecodedOperand& each : operands()) {
    if (each.type != ZYDIS_OPERAND_TYPE_MEMORY || each.mem.type == ZYDIS_MEMOP_TYPE_AGEN) continue;
    if (each.mem.type != ZYDIS_MEMOP_TYPE_MEM || each.mem.segment == ZYDIS_REGISTER_GS ||
        each.size / 8U > largest) {
      return std::nullopt;
    }
    found.push_back(access_of(each, cpu));
  }
  return found;
}

}  // namespace piccolo::posix
