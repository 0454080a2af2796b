#include "machine/emulate.hpp"

#include <array>
#include <bit>
#include <cstdint>

#include "machine/patch.hpp"
#include "machine/processor.hpp"

namespace piccolo::posix {
namespace {

struct Prefixes {
  bool is_short = false;  // the operand has 16 bits
  bool repeats = false;   // makes rdpid of rdseed
  unsigned rex = 0;
  const std::uint8_t* end = nullptr;
};

PICCOLO_SIGNAL_SAFE Prefixes read_prefixes(const std::uint8_t* code) noexcept {
  Prefixes found;
  for (;; ++code) {
    const unsigned byte = *code;
    const bool is_rex = (byte & 0xf0U) == 0x40U;
    // Assemblers pad instructions with prefixes of segments.
    const bool is_segment = (byte & 0xe7U) == 0x26U || (byte & 0xfeU) == 0x64U;
    if (!is_rex && !is_segment && byte != 0x66 && byte != 0xf3) break;
    found.is_short = found.is_short || byte == 0x66;
    found.repeats = found.repeats || byte == 0xf3;
    found.rex = is_rex ? byte : 0;
  }
  found.end = code;
  return found;
}

PICCOLO_SIGNAL_SAFE void set_edx_eax(greg_t* registers, std::uint64_t value) noexcept {
  registers[REG_RAX] = static_cast<greg_t>(value & 0xffff'ffffU);
  registers[REG_RDX] = static_cast<greg_t>(value >> 32U);
}

// SplitMix64.
PICCOLO_SIGNAL_SAFE std::uint64_t next_random(std::uint64_t& state) noexcept {
  state += 0x9e37'79b9'7f4a'7c15U;
  std::uint64_t mixed = state;
  mixed = (mixed ^ (mixed >> 30U)) * 0xbf58'476d'1ce4'e5b9U;
  mixed = (mixed ^ (mixed >> 27U)) * 0x94d0'49bb'1331'11ebU;
  return mixed ^ (mixed >> 31U);
}

// rdrand, rdseed or rdpid.
PICCOLO_SIGNAL_SAFE void set_number(greg_t* registers, const Prefixes& prefixes,
                                    CpuState& cpu) noexcept {
  // By their numbers in instructions.
  static constexpr std::array<int, 16> numbered{
      REG_RAX, REG_RCX, REG_RDX, REG_RBX, REG_RSP, REG_RBP, REG_RSI, REG_RDI,
      REG_R8,  REG_R9,  REG_R10, REG_R11, REG_R12, REG_R13, REG_R14, REG_R15};
  const unsigned rex = prefixes.rex;
  greg_t& target = registers[numbered[(prefixes.end[2] & 7U) | ((rex & 1U) << 3U)]];
  if (prefixes.repeats) {
    target = 0;  // the number of the processor
    return;
  }
  const std::uint64_t drawn = next_random(cpu.random_number);
  const auto before = static_cast<std::uint64_t>(target);
  std::uint64_t value = (rex & 8U) != 0 ? drawn : drawn & 0xffff'ffffU;
  if (prefixes.is_short) value = (before & ~std::uint64_t{0xffff}) | (drawn & 0xffffU);
  target = static_cast<greg_t>(value);
  constexpr greg_t carry = 1;  // there was a number
  constexpr greg_t other_flags = 0x8d4;
  registers[REG_EFL] = (registers[REG_EFL] & ~other_flags) | carry;
}

PICCOLO_SIGNAL_SAFE void set_description(greg_t* registers) noexcept {
  const CpuidLeaf leaf = simulated_cpuid(static_cast<std::uint32_t>(registers[REG_RAX]),
                                         static_cast<std::uint32_t>(registers[REG_RCX]));
  registers[REG_RAX] = leaf.eax;
  registers[REG_RBX] = leaf.ebx;
  registers[REG_RCX] = leaf.ecx;
  registers[REG_RDX] = leaf.edx;
}

// `code` is `invalid_opcode`, one more byte, and the distance.
PICCOLO_SIGNAL_SAFE void jump(greg_t* registers, const std::uint8_t* code) noexcept {
  std::int32_t distance = 0;
  __builtin_memcpy(&distance, code + 2, sizeof distance);
  registers[REG_RIP] = reinterpret_cast<greg_t>(code + 2 + sizeof distance) + distance;
}

}  // namespace

bool emulate(greg_t* registers, CpuState& cpu) noexcept {
  const Prefixes prefixes = read_prefixes(std::bit_cast<const std::uint8_t*>(registers[REG_RIP]));
  const std::uint8_t* const code = prefixes.end;
  if (code[0] != invalid_opcode) return false;
  if (code[1] == yield_at) {  // `emulations_left` is 0
    jump(registers, code);
    return true;
  }
  const bool is_rdtsc = code[1] == 0x31;
  const bool is_rdtscp = code[1] == 0x01 && code[2] == 0xf9;
  const bool is_cpuid = code[1] == 0xa2;
  if (is_cpuid) {
    set_description(registers);
  } else if (code[1] == 0x01 && code[2] == 0xd0) {  // xgetbv
    set_edx_eax(registers, simulated_state_components);
  } else if (is_rdtsc || is_rdtscp) {
    set_edx_eax(registers, cpu.time_stamp);
    cpu.time_stamp += cycles_of_rdtsc;
    if (is_rdtscp) registers[REG_RCX] = 0;  // the number of the processor
  } else if (code[1] == 0xc7 && code[2] >= 0xf0) {
    set_number(registers, prefixes, cpu);
  } else {
    return false;
  }
  registers[REG_RIP] = reinterpret_cast<greg_t>(code + (is_rdtsc || is_cpuid ? 2 : 3));
  return true;
}

bool emulate_pause(greg_t* registers) noexcept {
  const std::uint8_t* const code =
      read_prefixes(std::bit_cast<const std::uint8_t*>(registers[REG_RIP])).end;
  if (code[0] != invalid_opcode) return false;
  if (code[1] == 0x90) {
    registers[REG_RIP] = reinterpret_cast<greg_t>(code + 2);
  } else if (code[1] == near_jump) {
    jump(registers, code);
  } else {
    return false;
  }
  return true;
}

}  // namespace piccolo::posix
