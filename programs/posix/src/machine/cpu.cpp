#include "machine/cpu.hpp"

#include <immintrin.h>

#include <utility>

#include "machine/debug_hooks.hpp"
#include "machine/guard.hpp"
#include "machine/stall_timer.hpp"

static_assert(offsetof(piccolo::posix::CpuState, rsp) == 104);
static_assert(offsetof(piccolo::posix::CpuState, vector_control) == 128);
static_assert(offsetof(piccolo::posix::CpuState, has_avx512) == 132);
static_assert(offsetof(piccolo::posix::CpuState, host_stack) == 136);
static_assert(offsetof(piccolo::posix::CpuState, vectors) == 152);
static_assert(offsetof(piccolo::posix::CpuState, rcx) == 664);
static_assert(offsetof(piccolo::posix::CpuState, has_all_registers) == 688);
static_assert(offsetof(piccolo::posix::CpuState, wide) == 696);
static_assert(offsetof(piccolo::posix::CpuState, time_stamp) == 2304);
static_assert(offsetof(piccolo::posix::CpuState, clock) == 2320);

extern "C" void piccolo_posix_enter_program(piccolo::posix::CpuState* state);

// clang-format off
asm(R"(
.text
.type piccolo_posix_enter_program, @function
piccolo_posix_enter_program:
  push %rbx
  push %rbp
  push %r12
  push %r13
  push %r14
  push %r15
  sub $8, %rsp
  stmxcsr (%rsp)
  mov %rsp, 136(%rdi)
  mov %rdi, %r11
  testl $1, 132(%r11)
  jz 1f
  vpxord %zmm16, %zmm16, %zmm16
  vpxord %zmm17, %zmm17, %zmm17
  vpxord %zmm18, %zmm18, %zmm18
  vpxord %zmm19, %zmm19, %zmm19
  vpxord %zmm20, %zmm20, %zmm20
  vpxord %zmm21, %zmm21, %zmm21
  vpxord %zmm22, %zmm22, %zmm22
  vpxord %zmm23, %zmm23, %zmm23
  vpxord %zmm24, %zmm24, %zmm24
  vpxord %zmm25, %zmm25, %zmm25
  vpxord %zmm26, %zmm26, %zmm26
  vpxord %zmm27, %zmm27, %zmm27
  vpxord %zmm28, %zmm28, %zmm28
  vpxord %zmm29, %zmm29, %zmm29
  vpxord %zmm30, %zmm30, %zmm30
  vpxord %zmm31, %zmm31, %zmm31
  kxorw %k0, %k0, %k0
  kxorw %k1, %k1, %k1
  kxorw %k2, %k2, %k2
  kxorw %k3, %k3, %k3
  kxorw %k4, %k4, %k4
  kxorw %k5, %k5, %k5
  kxorw %k6, %k6, %k6
  kxorw %k7, %k7, %k7
1:
  vmovups 152(%r11), %ymm0
  vmovups 184(%r11), %ymm1
  vmovups 216(%r11), %ymm2
  vmovups 248(%r11), %ymm3
  vmovups 280(%r11), %ymm4
  vmovups 312(%r11), %ymm5
  vmovups 344(%r11), %ymm6
  vmovups 376(%r11), %ymm7
  vmovups 408(%r11), %ymm8
  vmovups 440(%r11), %ymm9
  vmovups 472(%r11), %ymm10
  vmovups 504(%r11), %ymm11
  vmovups 536(%r11), %ymm12
  vmovups 568(%r11), %ymm13
  vmovups 600(%r11), %ymm14
  vmovups 632(%r11), %ymm15
  ldmxcsr 128(%r11)
  mov 120(%r11), %rax
  wrfsbase %rax
  mov 0(%r11), %rax
  mov 8(%r11), %rdi
  mov 16(%r11), %rsi
  mov 24(%r11), %rdx
  mov 32(%r11), %r10
  mov 40(%r11), %r8
  mov 48(%r11), %r9
  mov 56(%r11), %rbx
  mov 64(%r11), %rbp
  mov 72(%r11), %r12
  mov 80(%r11), %r13
  mov 88(%r11), %r14
  mov 96(%r11), %r15
  cmpq $0, 688(%r11)
  jne 2f
  mov 104(%r11), %rsp
  mov 112(%r11), %rcx
  mov $0x202, %r11d
  jmp *%rcx
2:
  testl $2, 132(%r11)
  jz 3f
.irp i,0,1,2,3,4,5,6,7
  kmovq 696+8*\i(%r11), %k\i
.endr
.irp i,0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15
  vinsertf64x4 $1, 760+32*\i(%r11), %zmm\i, %zmm\i
.endr
.irp i,16,17,18,19,20,21,22,23,24,25,26,27,28,29,30,31
  vmovups 1272+64*(\i-16)(%r11), %zmm\i
.endr
3:
  # Only iretq sets rip, rsp and the flags without a register or the stack of the program.
  mov %ss, %ecx
  push %rcx
  pushq 104(%r11)
  pushq 680(%r11)
  mov %cs, %ecx
  push %rcx
  pushq 112(%r11)
  mov 664(%r11), %rcx
  mov 672(%r11), %r11
  iretq

.globl piccolo_posix_return_to_host
.type piccolo_posix_return_to_host, @function
piccolo_posix_return_to_host:
  testl $2, 132(%r11)
  jz 4f
.irp i,0,1,2,3,4,5,6,7
  kmovq %k\i, 696+8*\i(%r11)
.endr
.irp i,0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15
  vextractf64x4 $1, %zmm\i, 760+32*\i(%r11)
.endr
.irp i,16,17,18,19,20,21,22,23,24,25,26,27,28,29,30,31
  vmovups %zmm\i, 1272+64*(\i-16)(%r11)
.endr
  jmp 4f

.globl piccolo_posix_leave_program
.type piccolo_posix_leave_program, @function
piccolo_posix_leave_program:
  mov %gs:0, %r11
  mov %rax, 0(%r11)
  mov %rdi, 8(%r11)
  mov %rsi, 16(%r11)
  mov %rdx, 24(%r11)
  mov %r10, 32(%r11)
  mov %r8, 40(%r11)
  mov %r9, 48(%r11)
  mov %rbx, 56(%r11)
  mov %rbp, 64(%r11)
  mov %r12, 72(%r11)
  mov %r13, 80(%r11)
  mov %r14, 88(%r11)
  mov %r15, 96(%r11)
  mov %rsp, 104(%r11)
  mov %rcx, 112(%r11)
  # FastClock. rdi becomes the clock, and rsi the address of the result.
  cmp $228, %rax  # clock_gettime
  je 5f
  cmp $96, %rax  # gettimeofday
  jne 4f
  test %rsi, %rsi
  jnz 4f
  xchg %rdi, %rsi
5:
  cmp $1, %rdi
  ja 4f
  mov 2320(%r11), %rcx
  cmp 2328(%r11), %rcx
  je 4f
  lea 128(%rsi), %rax
  sub %rsp, %rax
  cmp $4096, %rax
  ja 4f
  orq $0, (%rsi)  # after a fault, the signal handler continues at 4
  orq $0, 8(%rsi)
  movzwl (%rcx), %eax
  addq $2, 2320(%r11)
  add 2336(%r11), %rax
  cmp 2344(%r11), %rax
  cmovl 2344(%r11), %rax
  mov %rax, 2336(%r11)
  mov 2360(%r11), %rdx
  add %rax, %rdx
  cmp 2304(%r11), %rdx  # rdtsc is never behind the monotonic clock
  cmovb 2304(%r11), %rdx
  mov %rdx, 2304(%r11)
  add 2352(%r11,%rdi,8), %rax
  xor %edx, %edx
  mov $1000000000, %ecx
  div %rcx
  mov %rax, (%rsi)
  mov %edx, %eax
  cmpq $96, 0(%r11)
  jne 6f
  xor %edx, %edx
  mov $1000, %ecx
  div %ecx
6:
  mov %rax, 8(%rsi)
  mov 8(%r11), %rdi
  mov 16(%r11), %rsi
  mov 24(%r11), %rdx
  mov 112(%r11), %rcx
  mov $0x202, %r11d
  xor %eax, %eax
  jmp *%rcx
.globl piccolo_posix_stop_at_call
piccolo_posix_stop_at_call:
4:
  stmxcsr 128(%r11)
  vmovups %ymm0, 152(%r11)
  vmovups %ymm1, 184(%r11)
  vmovups %ymm2, 216(%r11)
  vmovups %ymm3, 248(%r11)
  vmovups %ymm4, 280(%r11)
  vmovups %ymm5, 312(%r11)
  vmovups %ymm6, 344(%r11)
  vmovups %ymm7, 376(%r11)
  vmovups %ymm8, 408(%r11)
  vmovups %ymm9, 440(%r11)
  vmovups %ymm10, 472(%r11)
  vmovups %ymm11, 504(%r11)
  vmovups %ymm12, 536(%r11)
  vmovups %ymm13, 568(%r11)
  vmovups %ymm14, 600(%r11)
  vmovups %ymm15, 632(%r11)
  mov 144(%r11), %rax
  wrfsbase %rax
  mov 136(%r11), %rsp
  ldmxcsr (%rsp)
  add $8, %rsp
  pop %r15
  pop %r14
  pop %r13
  pop %r12
  pop %rbp
  pop %rbx
  vzeroupper
  cld
  ret
)");
// clang-format on

namespace piccolo::posix {
namespace {

// The rounding mode and the exceptions of `long double` and of fenv(3) are in the x87 unit. Saving
// all of it is slow, so this only happens for programs that use it.
constexpr std::uint16_t initial_x87_control = 0x37f;

std::uint16_t x87_control() noexcept {
  std::uint16_t control = 0;
  asm volatile("fnstcw %0" : "=m"(control));
  return control;
}

bool is_x87_initial() noexcept {
  std::uint16_t status = 0;
  asm volatile("fnstsw %0" : "=a"(status));
  return status == 0 && x87_control() == initial_x87_control;
}

void load_x87(const CpuState& cpu) noexcept {
  if (cpu.uses_x87) {
    asm volatile("fninit\n\tfrstor %0" : : "m"(cpu.x87));
  } else if (!is_x87_initial()) {
    asm volatile("fninit");
  }
}

// Except at a call, the registers can be in use although the status is 0.
void save_x87(CpuState& cpu, std::uint16_t host_control) noexcept {
  cpu.uses_x87 = cpu.has_all_registers != 0 || !is_x87_initial();
  if (cpu.uses_x87) asm volatile("fnsave %0" : "=m"(cpu.x87));  // also initialises the unit
  if (host_control != initial_x87_control) asm volatile("fldcw %0" : : "m"(host_control));
}

}  // namespace

volatile int piccolo_posix_is_stepping = 0;

CpuStop run_until_call(CpuState& cpu) noexcept {
  RunningCpu& running = running_cpu();
  cpu.host_thread_storage = host_thread_storage();
  cpu.has_avx512 = (__builtin_cpu_supports("avx512f") != 0 ? 1U : 0U) |
                   (__builtin_cpu_supports("avx512bw") != 0 ? 2U : 0U);
  running.has_entered = true;
  if (!running.has_timer) start_stall_timer();
  running.state = &cpu;
  running.pauses_left = cpu.pauses_left;
  running.stop.reason = CpuStop::Reason::call;
  const std::uint16_t host_control = x87_control();
  load_x87(cpu);
  piccolo_posix_enter_program(&cpu);
  cpu.has_all_registers = running.stop.reason == CpuStop::Reason::call ? 0 : 1;
  save_x87(cpu, host_control);
  cpu.pauses_left = running.pauses_left;
  running.state = nullptr;
  return running.stop;
}

CpuStop run_one_instruction(CpuState& cpu) noexcept {
  if (debug_hooks != nullptr) debug_hooks->steps();
  if (std::exchange(cpu.has_all_registers, 1) == 0) {  // as after a system call
    cpu.rcx = cpu.rip;
    cpu.r11 = cpu.flags = initial_flags;
    cpu.wide = {};
  }
  running_cpu().is_stepping = true;
  piccolo_posix_is_stepping = 1;
  cpu.flags |= trap_flag;
  const std::uint16_t* const step = cpu.clock.step;
  CpuStop stop = run_until_call(cpu);
  if (cpu.clock.step != step) stop.reason = CpuStop::Reason::stalled;
  cpu.flags &= ~trap_flag;
  piccolo_posix_is_stepping = 0;
  running_cpu().is_stepping = false;
  return stop;
}

}  // namespace piccolo::posix
