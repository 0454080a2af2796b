#include "machine/out_of_line.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

#include "machine/guard.hpp"

namespace piccolo::posix {
namespace {

// Memory for one copy. It is among the simulator's addresses, where the stall timer stops nothing.
class Slot {
 public:
  Slot() noexcept
      : code_(::mmap(nullptr, size, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS,
                     -1, 0)) {}
  ~Slot() {
    if (exists()) ::munmap(code_, size);
  }
  Slot(const Slot&) = delete;
  Slot& operator=(const Slot&) = delete;

  bool exists() const noexcept { return code_ != MAP_FAILED; }
  std::uint64_t address() const noexcept { return std::bit_cast<std::uint64_t>(code_); }
  void clear() noexcept { used_ = 0; }
  template <class T>
  void put(const T& value, std::size_t bytes = sizeof(T)) noexcept {
    std::memcpy(static_cast<std::byte*>(code_) + used_, &value, bytes);
    used_ += bytes;
  }

 private:
  static constexpr std::size_t size = 4096;

  void* code_;
  std::size_t used_ = 0;
};

// False if it would have a fault.
bool emulate_call(CpuState& cpu, const NextInstruction& next) noexcept {
  const ZydisDecodedOperand& operand = next.operands().front();
  const std::uint64_t after = cpu.rip + next.decoded().length;
  std::uint64_t target = 0;
  if (operand.type == ZYDIS_OPERAND_TYPE_IMMEDIATE) {
    target = after + operand.imm.value.u;
  } else if (operand.type == ZYDIS_OPERAND_TYPE_REGISTER) {
    target = cpu.*general_registers[number_of(operand.reg.value).value_or(0)];
  } else if (operand.mem.segment == ZYDIS_REGISTER_GS ||
             !copy_from_program(std::as_writable_bytes(std::span(&target, 1)),
                                next.access_of(operand, cpu).address)) {
    return false;
  }
  // At other targets the call itself has a fault. An unaligned push could be half done.
  if (target >> 47U != 0 || cpu.rsp % sizeof after != 0 ||
      !copy_to_program(cpu.rsp - sizeof after, std::as_bytes(std::span(&after, 1))))
    return false;
  cpu.rsp -= sizeof after;
  cpu.rip = target;
  return true;
}

// The number of rbx, rsi or rdi, if the instruction does not use it.
std::optional<std::size_t> unused_register(const NextInstruction& next) noexcept {
  for (const std::size_t number : {3U, 6U, 7U}) {
    const auto uses_it = [number](const ZydisDecodedOperand& each) {
      return each.type == ZYDIS_OPERAND_TYPE_REGISTER && number_of(each.reg.value) == number;
    };
    if (std::ranges::none_of(next.operands(), uses_it)) return number;
  }
  return std::nullopt;
}

// Makes an operand that is relative to rip relative to a register. False if prefixes prevent that.
bool rebase(NextInstruction::Bytes& code, const ZydisDecodedInstruction& decoded,
            std::size_t base) noexcept {
  const auto& raw = decoded.raw;
  const bool has_low_base =
      decoded.encoding == ZYDIS_INSTRUCTION_ENCODING_LEGACY
          ? raw.rex.B == 0
          : decoded.encoding == ZYDIS_INSTRUCTION_ENCODING_VEX && raw.vex.B == 1;
  if (!has_low_base || decoded.address_width != 64) return false;
  constexpr unsigned with_displacement = 0x80;
  code[raw.modrm.offset] = static_cast<std::byte>(with_displacement | raw.modrm.reg * 8U | base);
  return true;
}

// The x87 unit would keep the address of the copy.
bool works_elsewhere(const NextInstruction& next) noexcept {
  const auto& meta = next.decoded().meta;
  return next.can_be_stepped() && meta.branch_type == ZYDIS_BRANCH_TYPE_NONE &&
         meta.isa_ext != ZYDIS_ISA_EXT_X87 && meta.category != ZYDIS_CATEGORY_X87_ALU &&
         meta.category != ZYDIS_CATEGORY_STRINGOP;
}

std::optional<CpuStop> run_copy(CpuState& cpu, const NextInstruction& next) noexcept {
  thread_local Slot slot;
  if (!slot.exists() || !works_elsewhere(next)) return std::nullopt;
  const ZydisDecodedInstruction& decoded = next.decoded();
  NextInstruction::Bytes code = next.bytes();
  // The copy is too far away for a displacement, so a register stands in for rip.
  std::optional<std::size_t> base;
  if ((decoded.attributes & ZYDIS_ATTRIB_IS_RELATIVE) != 0) {
    base = unused_register(next);
    if (!base || !rebase(code, decoded, *base)) return std::nullopt;
  }
  const std::uint64_t place = std::exchange(cpu.rip, slot.address());
  const std::uint64_t after = place + decoded.length;
  std::uint64_t& stand_in = cpu.*general_registers[base.value_or(0)];
  const std::uint64_t saved = stand_in;
  slot.clear();
  slot.put(code, decoded.length);
  if (base) {
    stand_in = after;
    slot.put(std::array<std::uint8_t, 2>{0x48, static_cast<std::uint8_t>(0xb8 + *base)});  // movabs
    slot.put(saved);
  }
  slot.put(std::array<std::uint8_t, 6>{0xff, 0x25});  // jmp *0(%rip)
  slot.put(after);
  CpuStop stop = run_until_call(cpu);
  if (cpu.rip != slot.address()) return stop;
  cpu.rip = place;
  stand_in = saved;
  if (stop.fault.address == slot.address()) stop.fault.address = place;  // as for SIGFPE
  return stop;
}

}  // namespace

std::optional<CpuStop> run_out_of_line(CpuState& cpu, const NextInstruction& next) noexcept {
  const ZydisDecodedInstruction& decoded = next.decoded();
  if ((cpu.flags & trap_flag) != 0) return std::nullopt;
  if (decoded.mnemonic != ZYDIS_MNEMONIC_CALL) return run_copy(cpu, next);
  if (decoded.meta.branch_type != ZYDIS_BRANCH_TYPE_NEAR || decoded.operand_width != 64 ||
      !emulate_call(cpu, next))
    return std::nullopt;
  return run_until_call(cpu);
}

}  // namespace piccolo::posix
