#include "machine/guard.hpp"

#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <ucontext.h>
#include <unistd.h>

#include <array>
#include <bit>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <memory>
#include <stdexcept>
#include <string>
#include <system_error>

#include "machine/debug_hooks.hpp"
#include "machine/emulate.hpp"
#include "machine/hidden_faults.hpp"
#include "machine/stall_timer.hpp"
#include "piccolo/net_sim/detail/simulator_limit.hpp"
#include "piccolo/net_sim/rule_failed.hpp"
#include "piccolo/os/host_thread_storage.hpp"
#include "piccolo/os/signal_safe.hpp"

extern "C" {
// Returns the number of bytes that were not copied, because of a fault at the label.
std::uint64_t piccolo_posix_copy(void* to, const void* from, std::uint64_t bytes);
void piccolo_posix_copy_step();
void piccolo_posix_copy_end();
}

// clang-format off
asm(R"(
.text
.type piccolo_posix_copy, @function
piccolo_posix_copy:
  mov %rdx, %rcx
.globl piccolo_posix_copy_step
piccolo_posix_copy_step:
  rep movsb
.globl piccolo_posix_copy_end
piccolo_posix_copy_end:
  mov %rcx, %rax
  ret
)");
// clang-format on

namespace piccolo::posix {
namespace {

constexpr std::size_t signal_stack_bytes = 64 << 10;
constexpr std::array fault_signals{SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGTRAP};

thread_local RunningCpu running;

// What the process did before.
std::array<struct sigaction, fault_signals.size()> earlier_actions;
struct sigaction earlier_sigsys_action;

PICCOLO_SIGNAL_SAFE greg_t address_of(void (*code)()) noexcept {
  return reinterpret_cast<greg_t>(code);
}

PICCOLO_SIGNAL_SAFE RunningCpu* running_from_handler() noexcept {
  RunningCpu* found = nullptr;
  asm("rdgsbase %0" : "=r"(found));
  return found;
}

PICCOLO_SIGNAL_SAFE bool switch_thread_storage(bool to_host) noexcept {
  const RunningCpu* const cpu = running_from_handler();
  const CpuState* const state = cpu != nullptr ? cpu->state : nullptr;
  std::uint64_t base = 0;
  asm volatile("rdfsbase %0" : "=r"(base));
  if (state == nullptr || (to_host && base != state->thread_storage)) return false;
  base = to_host ? state->host_thread_storage : state->thread_storage;
  asm volatile("wrfsbase %0" : : "r"(base) : "memory");
  return true;
}

PICCOLO_SIGNAL_SAFE bool is_of_host(std::uint64_t address) noexcept {
  return address >= programs_end && (address < tsan_program_begin || address >= tsan_program_end);
}

PICCOLO_SIGNAL_SAFE void save(const greg_t* from, CpuState& to) noexcept {
  const auto get = [from](int name) { return static_cast<std::uint64_t>(from[name]); };
  to.rax = get(REG_RAX);
  to.rdi = get(REG_RDI);
  to.rsi = get(REG_RSI);
  to.rdx = get(REG_RDX);
  to.r10 = get(REG_R10);
  to.r8 = get(REG_R8);
  to.r9 = get(REG_R9);
  to.rbx = get(REG_RBX);
  to.rbp = get(REG_RBP);
  to.r12 = get(REG_R12);
  to.r13 = get(REG_R13);
  to.r14 = get(REG_R14);
  to.r15 = get(REG_R15);
  to.rsp = get(REG_RSP);
  to.rip = get(REG_RIP);
  to.rcx = get(REG_RCX);
  to.r11 = get(REG_R11);
  to.flags = (get(REG_EFL) & flags_of_programs) | initial_flags;
}

// `run_until_call` returns after the signal handler.
PICCOLO_SIGNAL_SAFE void stop(greg_t* registers, RunningCpu& cpu, CpuStop::Reason reason) noexcept {
  save(registers, *cpu.state);
  cpu.stop.reason = reason;
  registers[REG_R11] = reinterpret_cast<greg_t>(cpu.state);
  registers[REG_RIP] = address_of(piccolo_posix_return_to_host);
  registers[REG_EFL] = initial_flags;
}

// False if the instruction is really invalid.
PICCOLO_SIGNAL_SAFE bool emulate_and_count(greg_t* registers, RunningCpu& cpu) noexcept {
  if (emulate_pause(registers)) {
    if (cpu.pauses_left-- > 0) return true;
  } else if (!emulate(registers, *cpu.state)) {
    return false;
  } else if (cpu.state->emulations_left-- > 0) {
    return true;
  }
  cpu.state->emulations_left = emulations_before_yield;
  cpu.pauses_left = pauses_before_yield;
  stop(registers, cpu, CpuStop::Reason::yields);
  return true;
}

PICCOLO_SIGNAL_SAFE void on_tick(int, siginfo_t*, void* context) {
  greg_t* const registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
  RunningCpu* const cpu = running_from_handler();
  if (cpu == nullptr) return;
  cpu->has_ticked = true;
  const greg_t place = registers[REG_RIP];
  // This process may be at low addresses itself.
  const bool is_in_program = !is_of_host(static_cast<std::uint64_t>(place)) &&
                             place >> 32U != address_of(piccolo_posix_leave_program) >> 32U;
  if (cpu->has_entered) {
    cpu->has_entered = false;
  } else if (cpu->state == nullptr) {
    stop_stall_timer(*cpu);
  } else if (is_in_program && !cpu->is_stepping) {
    stop(registers, *cpu, CpuStop::Reason::stalled);
  }
}

PICCOLO_SIGNAL_SAFE void on_system_call(int signal, siginfo_t* info, void* context) {
  constexpr int user_dispatch = 2;  // SYS_USER_DISPATCH: `sim` watches the calls of a C++ node
  if (info->si_code == user_dispatch)
    return earlier_sigsys_action.sa_sigaction(signal, info, context);
  greg_t* const registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
  registers[REG_RAX] = info->si_syscall;
  registers[REG_RCX] = registers[REG_RIP];
  registers[REG_RIP] = address_of(piccolo_posix_leave_program);
  registers[REG_EFL] = initial_flags;
}

// Other code of this process has the fault. It happens again, with the action from before.
void pass_on(int signal, const siginfo_t& info) {
  for (std::size_t i = 0; i < fault_signals.size(); ++i) {
    if (fault_signals[i] == signal) sigaction(signal, &earlier_actions[i], nullptr);
  }
  if (debug_hooks != nullptr) debug_hooks->simulator_faults(signal);
  const bool was_sent = info.si_code <= 0;
  if (was_sent) static_cast<void>(::raise(signal));
}

// False unless the signal is from the code between a program and the simulator. Steps go on as long
// as `FastClock` may return to the program.
PICCOLO_SIGNAL_SAFE bool continues_leaving(greg_t* registers, bool is_step) noexcept {
  const greg_t begin = address_of(piccolo_posix_leave_program);
  const greg_t end = address_of(piccolo_posix_stop_at_call);
  greg_t& place = registers[REG_RIP];
  if (place < begin || place > end) return false;
  if (!is_step) place = end;
  const bool reads_clock =
      registers[REG_RAX] == SYS_clock_gettime || registers[REG_RAX] == SYS_gettimeofday;
  if (place == end || (place == begin && !reads_clock)) registers[REG_EFL] = initial_flags;
  return true;
}

PICCOLO_SIGNAL_SAFE void on_fault(int signal, siginfo_t* info, void* context) {
  greg_t* const registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
  RunningCpu* const cpu = running_from_handler();
  const bool is_segfault = signal == SIGSEGV && info->si_code > 0;
  if (is_segfault && cpu != nullptr && hide_fault(registers, cpu->state)) return;
  if (registers[REG_RIP] == address_of(piccolo_posix_copy_step)) {
    registers[REG_RIP] = address_of(piccolo_posix_copy_end);
    return;
  }
  // A handler of this process can interrupt the program, and fail without its own thread storage.
  const bool is_on_host_stack = is_of_host(static_cast<std::uint64_t>(registers[REG_RSP]));
  if (cpu == nullptr || cpu->state == nullptr || is_on_host_stack) return pass_on(signal, *info);
  if (signal == SIGILL && emulate_and_count(registers, *cpu)) return;
  const bool is_step = signal == SIGTRAP && info->si_code == TRAP_TRACE;
  if (continues_leaving(registers, is_step)) return;
  if (is_step && cpu->is_stepping) return stop(registers, *cpu, CpuStop::Reason::stepped);
  CpuFault& fault = cpu->stop.fault;
  fault.signal = signal;
  fault.code = info->si_code;
  fault.address = reinterpret_cast<std::uint64_t>(info->si_addr);
  fault.trap = static_cast<std::uint32_t>(registers[REG_TRAPNO]);
  fault.error = static_cast<std::uint32_t>(registers[REG_ERR]);
  stop(registers, *cpu, CpuStop::Reason::fault);
}

void require(long result, const char* what) {
  if (result >= 0) return;
  const std::string why = std::generic_category().message(errno);
  throw RuleFailed(detail::FailureOrigin::unfinished, std::string(detail::simulator_limit),
                   std::string("this machine refuses ") + what + " (" + why +
                       "); run the simulator on x86-64 Linux, without an emulator or sandbox");
}

// Others may have installed their handlers since the last program.
void handle_signals() {
  struct sigaction action{};
  require(sigaction(SIGSEGV, nullptr, &action), "sigaction");
  if ((action.sa_flags & SA_SIGINFO) != 0 && action.sa_sigaction == &on_fault) return;
  sigemptyset(&action.sa_mask);
  // The handlers do not return to where they were called, so signals must not stay blocked.
  action.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER;
  action.sa_sigaction = &on_system_call;
  struct sigaction before{};
  require(sigaction(SIGSYS, &action, &before), "sigaction");
  if (before.sa_sigaction != &on_system_call) earlier_sigsys_action = before;
  action.sa_sigaction = &on_fault;
  for (std::size_t i = 0; i < fault_signals.size(); ++i)
    require(sigaction(fault_signals[i], &action, &earlier_actions[i]), "sigaction");
  action.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_RESTART;
  action.sa_sigaction = &on_tick;
  require(sigaction(stall_signal, &action, nullptr), "sigaction");
}

// Handlers cannot run on the stack of a program.
void provide_signal_stack() {
  thread_local std::unique_ptr<std::byte[]> stack;
  stack_t now{};
  require(sigaltstack(nullptr, &now), "sigaltstack");
  if ((now.ss_flags & SS_DISABLE) == 0 && now.ss_size >= signal_stack_bytes) return;
  stack = std::make_unique<std::byte[]>(signal_stack_bytes);
  const stack_t wanted{stack.get(), 0, signal_stack_bytes};
  require(sigaltstack(&wanted, nullptr), "sigaltstack");
}

void stop_system_calls() {
  constexpr std::uint32_t instruction = offsetof(seccomp_data, instruction_pointer) + 4;
  // Programs without position-independent code are below 4 GiB, unless this one is there.
  const bool is_low_free = address_of(piccolo_posix_leave_program) >> 32U != 0;
  const std::uint32_t low = is_low_free ? 0 : UINT32_MAX;
  constexpr std::uint32_t vsyscall_page = UINT32_MAX;
  std::array filter{
      sock_filter BPF_STMT(BPF_LD | BPF_W | BPF_ABS, instruction),
      sock_filter BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, vsyscall_page, 5, 0),
      sock_filter BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, low, 4, 0),
      sock_filter BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, programs_begin >> 32U, 0, 4),
      sock_filter BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, programs_end >> 32U, 0, 2),
      sock_filter BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, tsan_program_begin >> 32U, 0, 2),
      sock_filter BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, tsan_program_end >> 32U, 1, 0),
      sock_filter BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP),
      sock_filter BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  const sock_fprog program{filter.size(), filter.data()};
  require(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "prctl(PR_SET_NO_NEW_PRIVS)");
  require(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program), "prctl(PR_SET_SECCOMP)");
}

}  // namespace

RunningCpu& running_cpu() noexcept { return running; }

std::uint64_t host_thread_storage() noexcept {
  std::uint64_t base = 0;
  asm("mov %%fs:0, %0" : "=r"(base));
  return base;
}

void guard_thread() {
  handle_signals();
  provide_signal_stack();
  thread_local bool guarded = false;
  if (guarded) return;
  constexpr int set_gs = 0x1001;  // ARCH_SET_GS
  require(syscall(SYS_arch_prctl, set_gs, &running), "arch_prctl(ARCH_SET_GS)");
  os::HostThreadStorage::set_switch(&switch_thread_storage);
  stop_system_calls();
  // With huge pages, the memory that a program uses would depend on the machine.
  prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0);
  guarded = true;
}

bool copy_to_program(std::uint64_t to, std::span<const std::byte> from) noexcept {
  return piccolo_posix_copy(std::bit_cast<void*>(to), from.data(), from.size()) == 0;
}

bool copy_from_program(std::span<std::byte> to, std::uint64_t from) noexcept {
  return piccolo_posix_copy(to.data(), std::bit_cast<const void*>(from), to.size()) == 0;
}

}  // namespace piccolo::posix
