#include "machine/emulate.hpp"

#include <array>
#include <bit>
#include <cstdint>

namespace piccolo::posix {
namespace {

constexpr std::uint8_t two_byte_opcode = 0x0f;

PICCOLO_SIGNAL_SAFE const std::uint8_t* code_at(const greg_t* registers) noexcept {
  return std::bit_cast<const std::uint8_t*>(registers[REG_RIP]);
}

// The number of bytes of rdtsc or rdtscp; 0 for other instructions.
PICCOLO_SIGNAL_SAFE int time_stamp_bytes(const std::uint8_t* code) noexcept {
  if (code[0] != two_byte_opcode || code[1] != 0xb9) return 0;  // see `PatchSites::time_stamps`
  return code[2] == 0xf9 ? 3 : 2;
}

PICCOLO_SIGNAL_SAFE void set_time_stamp(greg_t* registers, std::uint64_t value,
                                        int bytes) noexcept {
  registers[REG_RAX] = static_cast<greg_t>(value & 0xffff'ffffU);
  registers[REG_RDX] = static_cast<greg_t>(value >> 32U);
  if (bytes == 3) registers[REG_RCX] = 0;  // the number of the processor
  registers[REG_RIP] += bytes;
}

// SplitMix64.
PICCOLO_SIGNAL_SAFE std::uint64_t next_random(std::uint64_t& state) noexcept {
  state += 0x9e37'79b9'7f4a'7c15U;
  std::uint64_t mixed = state;
  mixed = (mixed ^ (mixed >> 30U)) * 0xbf58'476d'1ce4'e5b9U;
  mixed = (mixed ^ (mixed >> 27U)) * 0x94d0'49bb'1331'11ebU;
  return mixed ^ (mixed >> 31U);
}

// See `PatchSites::random_numbers`.
PICCOLO_SIGNAL_SAFE bool emulate_random(greg_t* registers, CpuState& cpu) noexcept {
  // By their numbers in instructions.
  static constexpr std::array<int, 16> numbered{
      REG_RAX, REG_RCX, REG_RDX, REG_RBX, REG_RSP, REG_RBP, REG_RSI, REG_RDI,
      REG_R8,  REG_R9,  REG_R10, REG_R11, REG_R12, REG_R13, REG_R14, REG_R15};
  const std::uint8_t* const begin = code_at(registers);
  const std::uint8_t* code = begin;
  unsigned rex = 0;
  const bool is_short = *code == 0x66;
  const bool is_rdpid = *code == 0xf3;
  if (is_short || is_rdpid) ++code;
  if ((*code & 0xf0U) == 0x40U) rex = *code++;
  if (code[0] != two_byte_opcode || code[1] != 0x0b || code[2] < 0xf0) return false;
  greg_t& target = registers[numbered[(code[2] & 7U) | ((rex & 1U) << 3U)]];
  registers[REG_RIP] += code + 3 - begin;
  if (is_rdpid) {
    target = 0;  // the number of the processor
    return true;
  }
  const std::uint64_t drawn = next_random(cpu.random_number);
  const auto before = static_cast<std::uint64_t>(target);
  std::uint64_t value = (rex & 8U) != 0 ? drawn : drawn & 0xffff'ffffU;
  if (is_short) value = (before & ~std::uint64_t{0xffff}) | (drawn & 0xffffU);
  target = static_cast<greg_t>(value);
  constexpr greg_t carry = 1;  // there was a number
  constexpr greg_t other_flags = 0x8d4;
  registers[REG_EFL] = (registers[REG_EFL] & ~other_flags) | carry;
  return true;
}

}  // namespace

bool emulate(greg_t* registers, CpuState& cpu) noexcept {
  if (const int bytes = time_stamp_bytes(code_at(registers)); bytes != 0) {
    set_time_stamp(registers, cpu.time_stamp, bytes);
    return true;
  }
  return emulate_random(registers, cpu);
}

}  // namespace piccolo::posix
