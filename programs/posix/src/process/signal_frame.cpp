#include "process/signal_frame.hpp"

#include <ucontext.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <span>
#include <utility>

namespace piccolo::posix {
namespace {

// The kernel's struct ucontext, which is the beginning of ucontext_t.
struct SavedContext {
  std::uint64_t flags = 7;  // UC_FP_XSTATE, UC_SIGCONTEXT_SS and UC_STRICT_RESTORE_SS
  std::uint64_t link = 0;
  SignalStack stack;
  std::array<std::uint64_t, NGREG> registers{};
  std::uint64_t vectors_at = 0;
  std::array<std::uint64_t, 8> reserved{};
  SignalSet blocked = 0;
};
static_assert(offsetof(SavedContext, blocked) == offsetof(ucontext_t, uc_sigmask));

struct SignalFrame {
  std::uint64_t return_to = 0;
  SavedContext context;
  siginfo_t info{};
};

constexpr std::array<std::pair<std::size_t, std::uint64_t CpuState::*>, 18> saved_registers{{
    {REG_R8, &CpuState::r8},
    {REG_R9, &CpuState::r9},
    {REG_R10, &CpuState::r10},
    {REG_R11, &CpuState::r11},
    {REG_R12, &CpuState::r12},
    {REG_R13, &CpuState::r13},
    {REG_R14, &CpuState::r14},
    {REG_R15, &CpuState::r15},
    {REG_RDI, &CpuState::rdi},
    {REG_RSI, &CpuState::rsi},
    {REG_RBP, &CpuState::rbp},
    {REG_RBX, &CpuState::rbx},
    {REG_RDX, &CpuState::rdx},
    {REG_RAX, &CpuState::rax},
    {REG_RCX, &CpuState::rcx},
    {REG_RSP, &CpuState::rsp},
    {REG_RIP, &CpuState::rip},
    {REG_EFL, &CpuState::flags},
}};

// ---- the x87 unit and the vectors ----

// As `fnsave` stores it.
struct X87State {
  std::uint32_t control = 0;
  std::uint32_t status = 0;
  std::uint32_t tags = 0;  // two bits for each register; 3: empty
  std::array<std::uint32_t, 4> last_instruction{};
  std::array<std::array<std::byte, 10>, 8> stack{};
};
static_assert(sizeof(X87State) == sizeof(CpuState::x87));

// As `xsave` stores them on Intel's processors. A frame has the part for AVX-512 only if the
// program uses that, so that its size does not depend on the real processor.
struct SavedVectors {
  static constexpr std::uint32_t first_magic = 0x4650'5853;
  static constexpr std::uint32_t last_magic = 0x4650'5845;
  static constexpr std::uint32_t legacy_size = 512;
  static constexpr std::uint32_t avx_size = 832;
  static constexpr std::uint64_t has_x87 = 1, has_sse = 2, has_avx = 4, has_avx512 = 0xe0;

  std::uint16_t x87_control = 0x37f;
  std::uint16_t x87_status = 0;
  std::uint32_t x87_used = 0;  // a bit for each register
  std::array<std::uint64_t, 2> x87_last_instruction{};
  std::uint32_t vector_control = 0;
  std::uint32_t vector_control_mask = 0xffff;
  std::array<std::array<std::byte, 16>, 8> x87_stack{};
  std::array<std::uint64_t, 32> xmm{};
  std::array<std::uint64_t, 6> reserved{};
  std::uint32_t magic = first_magic;
  std::uint32_t size_with_magic = 0;
  std::uint64_t features = has_x87 | has_sse | has_avx;
  std::uint32_t size = avx_size;
  std::array<std::uint32_t, 7> padding{};
  std::uint64_t features_in_use = 0;
  std::array<std::uint64_t, 7> rest_of_header{};
  std::array<std::uint64_t, 32> ymm_upper_halves{};
  std::array<std::uint64_t, 32> bounds{};
  WideVectors wide;
};
static_assert(offsetof(SavedVectors, bounds) == SavedVectors::avx_size);
static_assert(sizeof(SavedVectors) == 2688);

// Empty registers are left out: they hold what other programs have left there.
void store_x87(const CpuState& cpu, SavedVectors& saved) noexcept {
  if (!cpu.uses_x87) return;
  const auto unit = std::bit_cast<X87State>(cpu.x87);
  saved.x87_control = static_cast<std::uint16_t>(unit.control);
  saved.x87_status = static_cast<std::uint16_t>(unit.status);
  const unsigned top = (unit.status >> 11U) & 7U;
  for (unsigned depth = 0; depth < 8; ++depth) {
    const unsigned number = (top + depth) & 7U;
    if (((unit.tags >> (2 * number)) & 3U) == 3) continue;
    saved.x87_used |= 1U << number;
    std::ranges::copy(unit.stack[depth], saved.x87_stack[depth].begin());
  }
}

void restore_x87(const SavedVectors& saved, CpuState& cpu) noexcept {
  X87State unit;
  unit.control = saved.x87_control;
  unit.status = saved.x87_status;
  for (unsigned i = 0; i < 8; ++i) {
    if ((saved.x87_used & (1U << i)) == 0) unit.tags |= 3U << (2 * i);
    std::copy_n(saved.x87_stack[i].begin(), unit.stack[i].size(), unit.stack[i].begin());
  }
  cpu.x87 = std::bit_cast<decltype(cpu.x87)>(unit);
  cpu.uses_x87 = true;
}

SavedVectors store_vectors(const CpuState& cpu) noexcept {
  SavedVectors saved;
  store_x87(cpu, saved);
  saved.vector_control = cpu.vector_control;
  for (std::size_t i = 0; i < saved.xmm.size(); ++i) {
    saved.xmm[i] = cpu.vectors[i / 2 * 4 + i % 2];
    saved.ymm_upper_halves[i] = cpu.vectors[i / 2 * 4 + i % 2 + 2];
  }
  if (cpu.has_all_registers != 0 && cpu.wide != WideVectors()) {
    saved.wide = cpu.wide;
    saved.features |= SavedVectors::has_avx512;
    saved.size = sizeof saved;
  }
  saved.features_in_use = saved.features;
  saved.size_with_magic = saved.size + std::uint32_t{sizeof SavedVectors::last_magic};
  return saved;
}

void reset_vectors(CpuState& cpu) noexcept {
  cpu.vector_control = 0x1f80;
  cpu.vectors = {};
  cpu.wide = {};
  cpu.uses_x87 = false;
}

bool restore_vectors(Process& process, std::uint64_t address, CpuState& cpu) {
  reset_vectors(cpu);
  if (address == 0) return true;
  SavedVectors saved;
  const auto bytes = std::as_writable_bytes(std::span(&saved, 1));
  if (!process.read(bytes.first(SavedVectors::legacy_size), address)) return false;
  saved.features_in_use = SavedVectors::has_x87 | SavedVectors::has_sse;
  if (saved.magic == SavedVectors::first_magic &&
      !process.read(bytes.first(std::min<std::size_t>(saved.size, sizeof saved)), address)) {
    return false;
  }
  if (saved.vector_control > UINT16_MAX) return false;
  const auto has = [&saved](std::uint64_t part) { return (saved.features_in_use & part) != 0; };
  if (has(SavedVectors::has_x87)) restore_x87(saved, cpu);
  cpu.vector_control = saved.vector_control;
  for (std::size_t i = 0; i < saved.xmm.size(); ++i) {
    if (has(SavedVectors::has_sse)) cpu.vectors[i / 2 * 4 + i % 2] = saved.xmm[i];
    if (has(SavedVectors::has_avx)) cpu.vectors[i / 2 * 4 + i % 2 + 2] = saved.ymm_upper_halves[i];
  }
  if (has(SavedVectors::has_avx512)) cpu.wide = saved.wide;
  return true;
}

// ---- the frame ----

SavedContext store_context(const Thread& thread, SignalSet blocked) noexcept {
  constexpr std::uint64_t segments = 0x002b'0000'0000'0033;
  SavedContext context;
  context.stack = thread.signal_stack;
  context.blocked = blocked;
  auto& registers = context.registers;
  for (const auto& [index, member] : saved_registers) registers[index] = thread.cpu.*member;
  if (thread.cpu.has_all_registers == 0) {  // as the instruction `syscall` leaves them
    registers[REG_RCX] = thread.cpu.rip;
    registers[REG_R11] = registers[REG_EFL] = initial_flags;
  }
  registers[REG_CSGSFS] = segments;
  registers[REG_ERR] = thread.last_fault.error;
  registers[REG_TRAPNO] = thread.last_fault.trap;
  registers[REG_OLDMASK] = blocked;
  registers[REG_CR2] = thread.last_fault.address;
  return context;
}

}  // namespace

bool enter_handler(Process& process, Thread& thread, const siginfo_t& info,
                   const SignalAction& action, SignalSet blocked) {
  if (!action.has(SignalAction::has_restorer)) return false;
  constexpr std::uint64_t red_zone = 128;
  CpuState& cpu = thread.cpu;
  const SignalStack& stack = thread.signal_stack;
  std::uint64_t top = cpu.rsp - red_zone;
  const bool changes_stack = action.has(SA_ONSTACK) && stack.size != 0 && !stack.is_in_use(top);
  if (changes_stack) top = stack.base + stack.size;

  const SavedVectors vectors = store_vectors(cpu);
  SignalFrame frame{action.restorer, store_context(thread, blocked), info};
  const std::uint64_t vectors_at = (top - vectors.size_with_magic) / 64 * 64;
  frame.context.vectors_at = vectors_at;
  const std::uint64_t at = (vectors_at - sizeof frame) / 16 * 16 - 8;  // aligned as after a call
  if ((changes_stack || stack.is_in_use(cpu.rsp)) && !stack.contains(at)) return false;
  if (!process.write(vectors_at, std::as_bytes(std::span(&vectors, 1)).first(vectors.size)) ||
      !process.write_value(vectors_at + vectors.size, SavedVectors::last_magic) ||
      !process.write_value(at, frame)) {
    return false;
  }

  if ((stack.flags & SignalStack::disarms) != 0) thread.signal_stack = {};
  cpu.rsp = at;
  cpu.rip = action.handler;
  cpu.rdi = static_cast<std::uint64_t>(info.si_signo);
  cpu.rsi = at + offsetof(SignalFrame, info);
  cpu.rdx = at + offsetof(SignalFrame, context);
  cpu.rax = 0;
  cpu.has_all_registers = 0;
  reset_vectors(cpu);
  return true;
}

bool leave_handler(Process& process, Thread& thread) {
  CpuState& cpu = thread.cpu;
  const auto context = process.read_value<SavedContext>(cpu.rsp);
  // `iretq` would fault in the simulator at an address that is not canonical.
  if (!context || context->registers[REG_RIP] >= end_of_user_addresses) return false;
  if (!restore_vectors(process, context->vectors_at, cpu)) return false;
  for (const auto& [index, member] : saved_registers) cpu.*member = context->registers[index];
  cpu.flags = (cpu.flags & flags_of_programs) | initial_flags;
  cpu.has_all_registers = 1;
  thread.blocked_signals = context->blocked & ~unblockable_signals;
  static_cast<void>(thread.signal_stack.change(context->stack, cpu.rsp));
  return true;
}

bool has_signal_frame(Process& process, std::uint64_t address, const CpuState& interrupted) {
  const auto frame = process.read_value<SignalFrame>(address);
  return frame && frame->context.flags == SavedContext().flags &&
         frame->context.registers[REG_RSP] == interrupted.rsp &&
         frame->context.registers[REG_RBP] == interrupted.rbp;
}

}  // namespace piccolo::posix
