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

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

namespace piccolo::posix {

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
  std::uint32_t has_avx512 = 0;  // 1: it has zmm16 to zmm31, and masks
  std::uint64_t host_stack = 0;
  std::uint64_t host_thread_storage = 0;
  std::array<std::uint64_t, 64> vectors{};  // ymm0 to ymm15

  // What instructions that are not the same in each run give instead.
  std::uint64_t time_stamp = 0;     // rdtsc
  std::uint64_t random_number = 0;  // rdrand and rdseed; each changes it

  // The x87 unit as `fnsave` stores it, unless it is in its initial state.
  bool uses_x87 = false;
  std::array<std::byte, 108> x87{};
};

// Why a program cannot continue.
struct CpuFault {
  int signal = 0;             // SIGSEGV, for example
  std::uint64_t address = 0;  // that it accessed
};

// Returns a fault if the program did something that the processor refuses; `rip` is then the place.
// The thread must be guarded.
std::optional<CpuFault> run_until_call(CpuState& cpu) noexcept;

// ---- for the other files of this folder ----

// Where programs go to make a system call, as if by the instruction: the number in rax, and the
// address to return to in rcx.
extern "C" void piccolo_posix_leave_program();
// Returns from `run_until_call`. r11 points to the state, which is complete.
extern "C" void piccolo_posix_return_to_host();

// The state that runs on this thread, and its fault. GS points here, as FS belongs to the program.
struct RunningCpu {
  CpuState* state = nullptr;  // at GS:0
  CpuFault fault;
};

}  // namespace piccolo::posix
