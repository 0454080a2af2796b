#pragma once

// Changes between the simulator and a simulated program, on one thread of this process.
//
// `run_until_call` continues the program where it was, with its own stack and thread-local storage.
// It returns when the program makes a system call, which reaches us in one of two ways:
//   * `patch_system_calls` has replaced the instruction by a jump to `leave_program`. This is fast.
//   * Otherwise the kernel stops the call (`guard_thread`), and the signal handler does the same.
// So no system call of a program ever reaches the kernel.
//
// x86-64 only. As after a real system call, all registers but rax, rcx and r11 keep their values.
// The registers that only AVX-512 has are an exception: they are 0, because the C library does not
// use them there. They must not keep values of the simulator: the dynamic linker saves them on the
// stack of the program, where these could get into its messages.
//
// A program that stops anywhere else, as at a fault, continues with all its registers.

#include <array>
#include <cstddef>
#include <cstdint>

namespace piccolo::posix {

// The registers that only AVX-512 has.
struct WideVectors {
  std::array<std::uint64_t, 8> masks{};          // k0 to k7
  std::array<std::uint64_t, 64> upper_halves{};  // of zmm0 to zmm15
  std::array<std::uint64_t, 128> others{};       // zmm16 to zmm31
  bool operator==(const WideVectors&) const = default;
};

// Bits of the flags register.
inline constexpr std::uint64_t initial_flags = 0x202;
inline constexpr std::uint64_t trap_flag = 0x100;
inline constexpr std::uint64_t flags_of_programs = 0x40dd5;  // those that a program can change

// A thread yields at the `pause` after so many.
inline constexpr std::uint32_t pauses_before_yield = 63;

// The same for other emulated instructions.
inline constexpr std::uint32_t emulations_before_yield = 4095;
inline constexpr std::uint8_t cycles_of_rdtsc = 25;  // programs wait for two readings that differ

// Answers clock_gettime(2) and gettimeofday(2) without leaving the program, as Linux's vDSO does,
// if the result goes to the stack. Times are in nanoseconds.
struct FastClock {
  // How much later than `last` each reading is. After these, a reading stops the program.
  const std::uint16_t* step = nullptr;
  const std::uint16_t* steps_end = nullptr;
  std::int64_t last = 0;
  std::int64_t earliest = 0;
  std::array<std::int64_t, 2> offsets{};  // that CLOCK_REALTIME and CLOCK_MONOTONIC add
};

// The registers of a thread of the program. Assembler code uses the offsets.
struct CpuState {
  std::uint64_t rax = 0;  // the number of the system call, and then its result
  std::uint64_t rdi = 0;
  std::uint64_t rsi = 0;
  std::uint64_t rdx = 0;
  std::uint64_t r10 = 0;
  std::uint64_t r8 = 0;
  std::uint64_t r9 = 0;
  std::uint64_t rbx = 0;
  std::uint64_t rbp = 0;
  std::uint64_t r12 = 0;
  std::uint64_t r13 = 0;
  std::uint64_t r14 = 0;
  std::uint64_t r15 = 0;
  std::uint64_t rsp = 0;
  std::uint64_t rip = 0;
  std::uint64_t thread_storage = 0;  // the FS register
  std::uint32_t vector_control = 0x1f80;
  std::uint32_t has_avx512 = 0;  // bit 0: it has `WideVectors`; bit 1: masks have 64 bits
  std::uint64_t host_stack = 0;
  std::uint64_t host_thread_storage = 0;
  std::array<std::uint64_t, 64> vectors{};  // ymm0 to ymm15

  // These count only with `has_all_registers`, which is 0 after a system call.
  std::uint64_t rcx = 0;
  std::uint64_t r11 = 0;
  std::uint64_t flags = initial_flags;
  std::uint64_t has_all_registers = 0;
  WideVectors wide;

  // Both begin anew at `CpuStop::Reason::yields`.
  std::uint32_t pauses_left = pauses_before_yield;
  std::uint32_t emulations_left = emulations_before_yield;

  // What instructions that are not the same in each run give instead.
  std::uint64_t time_stamp = 0;     // rdtsc
  std::uint64_t random_number = 0;  // rdrand and rdseed; each changes it
  FastClock clock = {};

  // The x87 unit as `fnsave` stores it, unless it is in its initial state.
  bool uses_x87 = false;
  std::array<std::byte, 108> x87{};
};

// Something that the processor refuses.
struct CpuFault {
  int signal = 0;             // SIGSEGV, for example
  int code = 0;               // si_code
  std::uint64_t address = 0;  // si_addr
  std::uint32_t trap = 0;     // the number of the exception
  std::uint32_t error = 0;    // its error code
};

struct CpuStop {
  enum class Reason : std::uint8_t {
    call,
    fault,
    yields,   // it has executed many `pause` or `rdtsc`, so it probably waits for something
    stalled,  // it has computed for some real time; nothing in a run may depend on this
    stepped,
    spins,      // see spin_loop.hpp
    preempted,  // by the scheduler, at one of its breakpoints
  };
  Reason reason = Reason::call;
  CpuFault fault;
};

// Continues the program until it stops. The thread must be guarded.
CpuStop run_until_call(CpuState& cpu) noexcept;
// The same for one instruction, which must not be emulated or read the flags register. Gives
// `stalled` if that was a jump to a reading of `FastClock`.
CpuStop run_one_instruction(CpuState& cpu) noexcept;

// ---- for the other files of this folder ----

// Where programs go to make a system call, as if by the instruction: the number in rax, and the
// address to return to in rcx.
extern "C" void piccolo_posix_leave_program();
// In that code: where a call that `FastClock` cannot answer continues.
extern "C" void piccolo_posix_stop_at_call();
// Returns from `run_until_call`. r11 points to the state, which lacks only the vectors.
extern "C" void piccolo_posix_return_to_host();
// For debuggers: 1 while SIGTRAP belongs to `run_one_instruction`.
extern "C" volatile int piccolo_posix_is_stepping;

// The state that runs on this thread, and why it stopped. GS points here, as FS belongs to the
// program.
struct RunningCpu {
  CpuState* state = nullptr;  // at GS:0
  // For the stubs of emulated instructions (patch.hpp).
  std::uint64_t saved_rcx = 0;
  std::uint32_t pauses_left = 0;  // of `state`, while it runs
  CpuStop stop;
  bool is_stepping = false;
  // For stall_timer.hpp.
  volatile bool has_timer = false;
  volatile bool has_entered = false;  // a program, since the last tick
  volatile bool has_ticked = false;   // since someone has reset this
  int timer = -1;
};

}  // namespace piccolo::posix
