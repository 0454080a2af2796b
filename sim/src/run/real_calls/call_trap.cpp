#include "run/real_calls/call_trap.hpp"

#include <cerrno>

#ifdef __x86_64__

#include <fcntl.h>
#include <sched.h>
#include <sys/syscall.h>
#include <ucontext.h>
#include <unwind.h>

#include <atomic>
#include <bit>
#include <csignal>
#include <utility>

extern "C" {
// Linux does not trap the calls between these two labels.
void piccolo_untrapped_begin();
void piccolo_untrapped_end();
long piccolo_untrapped_call(long, long, long, long, long, long);
// The handler cannot return normally, because the C library's `rt_sigreturn` would be trapped.
void piccolo_return_from_signal(void* context);
// A trapped call continues in a stub, which executes it with the program's own registers, stack and
// signal mask, as `clone` and `vfork` need. Stub N then jumps to the address in return N.
void piccolo_call_stubs();
[[gnu::visibility("hidden")]] extern std::array<greg_t, 512> piccolo_stub_returns;

// The stub of `clone` or `clone3` can jump to these. The new thread then calls
// `piccolo_trap_new_thread`, and both threads continue at return 0 or 1.
void piccolo_after_clone0();
void piccolo_after_clone1();
[[gnu::visibility("hidden")]] void piccolo_trap_new_thread() noexcept;
[[gnu::visibility("hidden")]] extern std::array<greg_t, 2> piccolo_clone_returns;

// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming): of the sanitizers
// Not `__tsan_init`, by which tools and the simulated kernel recognise a sanitized program.
[[gnu::weak]] void __tsan_acquire(void*);
[[gnu::weak]] void __msan_unpoison(const volatile void*, std::size_t);
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)
}

// A crash or a hang can happen in a stub, so it must be possible to unwind one. The DWARF
// expression finds the return address in the operand of the stub's jump, and only uses operations
// that valgrind knows. Its result, the place of the address, is
//   (*(uint64_t*)(rip & -8) >> 32) + (rip & -8) + 8
// clang-format off
asm(R"(
.pushsection .bss
.balign 8
.globl piccolo_stub_returns
.hidden piccolo_stub_returns
piccolo_stub_returns:
  .zero 8 * 512
.globl piccolo_clone_returns
.hidden piccolo_clone_returns
piccolo_clone_returns:
  .zero 8 * 2
.popsection

.pushsection .text
.irp name, untrapped_begin, untrapped_end, untrapped_call, return_from_signal, call_stubs, after_clone0, after_clone1
  .globl piccolo_\name
  .hidden piccolo_\name
.endr
piccolo_untrapped_begin:
piccolo_untrapped_call:
  .cfi_startproc
  mov %rdi, %rax
  mov %rsi, %rdi
  mov %rdx, %rsi
  mov %rcx, %rdx
  mov %r8, %r10
  mov %r9, %r8
  syscall
  ret
  .cfi_endproc
piccolo_return_from_signal:
  mov %rdi, %rsp
  mov $15, %eax
  syscall
.balign 8
piccolo_call_stubs:
  .cfi_startproc
  .cfi_def_cfa_offset 0
  .cfi_escape 0x10, 16, 17, 0x80, 0, 9, 0xf8, 0x1a, 6, 9, 32, 0x25, 0x80, 0, 9, 0xf8, 0x1a, 0x22, 0x23, 8
  .set .Lpiccolo_stub, 0
  .rept 512
    syscall
    jmp *piccolo_stub_returns + 8 * .Lpiccolo_stub(%rip)
    .set .Lpiccolo_stub, .Lpiccolo_stub + 1
  .endr
  .cfi_endproc
piccolo_untrapped_end:
.irp which, 0, 1
piccolo_after_clone\which:
  test %rax, %rax
  jnz 1f
  call .Lpiccolo_in_new_thread
1:
  jmp *piccolo_clone_returns + 8 * \which(%rip)
.endr
.Lpiccolo_in_new_thread:
  .irp register, rax, rdx, rdi, rsi, r8, r9, r10, rbp
    push %\register
  .endr
  mov %rsp, %rbp
  and $-16, %rsp
  call piccolo_trap_new_thread
  mov %rbp, %rsp
  .irp register, rbp, r10, r9, r8, rsi, rdi, rdx, rax
    pop %\register
  .endr
  ret
.popsection
)");
// clang-format on

namespace piccolo::sim {
namespace {

// From the headers of Linux 5.11.
constexpr long pr_set_syscall_user_dispatch = 59;
constexpr int sys_user_dispatch = 2;
constexpr unsigned audit_arch_x86_64 = 0xc000'003e;
constexpr long sys_clone3 = 435;
constexpr long sys_epoll_pwait2 = 441;

constexpr greg_t stub_bytes = 8;
constexpr greg_t syscall_bytes = 2;

using SignalMask = std::uint64_t;
constexpr SignalMask sigsys_bit = SignalMask{1} << (SIGSYS - 1U);

// `struct sigaction` as the kernel has it.
struct KernelAction {
  std::uintptr_t handler = 0;
  std::uint64_t flags = 0;
  std::uintptr_t restorer = 0;
  SignalMask mask = 0;
};

struct ActiveTrap {
  volatile char* selector = nullptr;
  CallTrap::Listener* listener = nullptr;
  bool has_trapped = false;
};

thread_local ActiveTrap active_trap;
thread_local volatile char selector_of_new_thread = 0;
std::atomic<CallTrap::Listener*> listener_of_new_threads = nullptr;
KernelAction other_sigsys_action;  // for each SIGSYS that is not from the trap

long word_of(const volatile void* pointer) noexcept { return std::bit_cast<long>(pointer); }
long word_of(void (*code)()) noexcept { return std::bit_cast<long>(code); }

long change_action(long signal, const KernelAction* wanted, KernelAction* before) noexcept {
  return untrapped_call(SYS_rt_sigaction, signal, word_of(wanted), word_of(before),
                        sizeof(SignalMask));
}

SignalMask change_mask(int how, SignalMask mask) noexcept {
  SignalMask before = 0;
  untrapped_call(SYS_rt_sigprocmask, how, word_of(&mask), word_of(&before), sizeof mask);
  return before;
}

long start_dispatch(const volatile char& selector) noexcept {
  const long begin = word_of(&piccolo_untrapped_begin);
  return untrapped_call(SYS_prctl, pr_set_syscall_user_dispatch, 1, begin,
                        word_of(&piccolo_untrapped_end) - begin, word_of(&selector));
}

// ---- SIGSYS must never be blocked, because a trapped call would then kill the process ----

void unblock_in_handler_of(long signal) noexcept {
  KernelAction action;
  if (change_action(signal, nullptr, &action) != 0 || (action.mask & sigsys_bit) == 0) return;
  action.mask &= ~sigsys_bit;
  change_action(signal, &action, nullptr);
}

bool unblock_in_all_handlers() noexcept {
  for (long signal = 1; signal < NSIG; ++signal) unblock_in_handler_of(signal);
  return true;
}

// `mask` takes effect when the handler returns.
long emulate_sigprocmask(const TrappedCall& call, SignalMask& mask) noexcept {
  const long how = call.arguments[0];
  const auto* const given = std::bit_cast<const SignalMask*>(call.arguments[1]);
  auto* const before = std::bit_cast<SignalMask*>(call.arguments[2]);
  // Libraries pass an invalid `how` to learn from the error whether they can read an address.
  if ((how != SIG_BLOCK && how != SIG_UNBLOCK && how != SIG_SETMASK) ||
      call.arguments[3] != sizeof mask) {
    const long result =
        untrapped_call(call.number, how, word_of(given), word_of(before), call.arguments[3]);
    if (result != 0) return result;
  }
  const SignalMask old = mask;
  if (given != nullptr && how == SIG_BLOCK) mask |= *given;
  if (given != nullptr && how == SIG_UNBLOCK) mask &= ~*given;
  if (given != nullptr && how == SIG_SETMASK) mask = *given;
  mask &= ~sigsys_bit;
  if (before != nullptr) *before = old;
  return 0;
}

long emulate_sigaction(const TrappedCall& call) noexcept {
  const long signal = call.arguments[0];
  const auto* const wanted = std::bit_cast<const KernelAction*>(call.arguments[1]);
  auto* const before = std::bit_cast<KernelAction*>(call.arguments[2]);
  if (signal != SIGSYS) {
    const long result = change_action(signal, wanted, before);
    unblock_in_handler_of(signal);
    return result;
  }
  const KernelAction old = other_sigsys_action;
  if (wanted != nullptr) other_sigsys_action = *wanted;
  if (before != nullptr) *before = old;
  return 0;
}

// A signal handler that runs during such a call has the call's mask, which may block SIGSYS.
bool waits_without_sigsys(long number, const greg_t* registers) noexcept {
  const auto blocks = [](greg_t mask) {
    return mask != 0 && (*std::bit_cast<const SignalMask*>(mask) & sigsys_bit) != 0;
  };
  switch (number) {
    case SYS_rt_sigsuspend:
      return blocks(registers[REG_RDI]);
    case SYS_ppoll:
      return blocks(registers[REG_R10]);
    case SYS_epoll_pwait:
    case sys_epoll_pwait2:
      return blocks(registers[REG_R8]);
    case SYS_pselect6:
      return registers[REG_R9] != 0 && blocks(*std::bit_cast<const greg_t*>(registers[REG_R9]));
    default:
      return false;
  }
}

// ---- the handler ----

// The address of the stub that returns to this place, or 0 if all stubs are taken.
greg_t stub_for(greg_t place) noexcept {
  greg_t stub = word_of(&piccolo_call_stubs);
  for (greg_t& each : piccolo_stub_returns) {
    greg_t found = 0;
    if (std::atomic_ref(each).compare_exchange_strong(found, place) || found == place) return stub;
    stub += stub_bytes;
  }
  return 0;
}

// The stub for a call that starts a thread of the C library, or 0.
greg_t stub_that_traps_thread(const TrappedCall& call, CallTrap::Listener* listener) noexcept {
  constexpr long of_pthread = CLONE_THREAD | CLONE_SETTLS | CLONE_CHILD_CLEARTID;
  const bool is_clone3 = call.number == sys_clone3 && call.arguments[0] != 0;
  if (listener == nullptr || (!is_clone3 && call.number != SYS_clone)) return 0;
  const long flags = is_clone3 ? *std::bit_cast<const long*>(call.arguments[0]) : call.arguments[0];
  if ((flags & of_pthread) != of_pthread) return 0;
  const greg_t place = word_of(call.instruction);
  greg_t found = 0;
  const std::atomic_ref target(piccolo_clone_returns[is_clone3 ? 1 : 0]);
  if (!target.compare_exchange_strong(found, place) && found != place) return 0;
  listener_of_new_threads = listener;
  return stub_for(word_of(is_clone3 ? &piccolo_after_clone1 : &piccolo_after_clone0));
}

[[gnu::noinline]] void on_trapped_call(const siginfo_t& info, ucontext_t& context) noexcept {
  greg_t* const registers = context.uc_mcontext.gregs;
  *active_trap.selector = 0;
  // Handlers may have changed since the first trap. This is too slow for runs that make no call.
  if (!std::exchange(active_trap.has_trapped, true)) unblock_in_all_handlers();
  const bool can_watch =
      info.si_arch == audit_arch_x86_64 && !waits_without_sigsys(info.si_syscall, registers);
  const greg_t stub = can_watch ? stub_for(registers[REG_RIP]) : 0;
  if (stub == 0) {  // repeats the call in place; the trap is off until the selector is set again
    registers[REG_RIP] -= syscall_bytes;
    return;
  }
  const TrappedCall call{info.si_syscall,
                         {registers[REG_RDI], registers[REG_RSI], registers[REG_RDX],
                          registers[REG_R10], registers[REG_R8], registers[REG_R9]},
                         std::bit_cast<void*>(registers[REG_RIP]),
                         &context};
  if (call.number == SYS_rt_sigprocmask) {
    registers[REG_RAX] = emulate_sigprocmask(call, context.uc_sigmask.__val[0]);
  } else if (call.number == SYS_rt_sigaction) {
    registers[REG_RAX] = emulate_sigaction(call);
  } else if (const auto decision = active_trap.listener->trapped(call); decision.is_refused) {
    registers[REG_RAX] = -EPERM;
  } else {
    const greg_t of_thread = stub_that_traps_thread(call, decision.of_new_thread);
    registers[REG_RIP] = of_thread != 0 ? of_thread : stub;
  }
  *active_trap.selector = 1;
}

// A signal from the simulated kernel arrives with the thread-local storage of a simulated program,
// so this function must not use any.
__attribute__((no_stack_protector, no_sanitize("address", "undefined"))) void on_sigsys(
    int signal, siginfo_t* info, void* context) {
  const std::uintptr_t other = other_sigsys_action.handler;
  if (info->si_code == sys_user_dispatch) {
    on_trapped_call(*info, *static_cast<ucontext_t*>(context));
  } else if (other == 0) {  // SIG_DFL
    change_action(SIGSYS, &other_sigsys_action, nullptr);
    untrapped_call(SYS_tkill, untrapped_call(SYS_gettid), SIGSYS);
  } else if (other != 1) {  // SIG_IGN
    // NOLINTNEXTLINE(performance-no-int-to-ptr)
    reinterpret_cast<void (*)(int, siginfo_t*, void*)>(other)(signal, info, context);
  }
  piccolo_return_from_signal(context);
}

// A test framework or the simulated kernel may have installed its own since the last trap.
void install_sigsys_handler() noexcept {
  KernelAction before;
  change_action(SIGSYS, nullptr, &before);
  if (before.handler == std::bit_cast<std::uintptr_t>(&on_sigsys)) return;
  other_sigsys_action = before;
  struct sigaction action{};
  action.sa_sigaction = &on_sigsys;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER;
  // Other signals wait, so that the stack of a crash or a hang does not have this handler.
  sigfillset(&action.sa_mask);
  sigdelset(&action.sa_mask, SIGSYS);
  sigaction(SIGSYS, &action, nullptr);
}

// ---- where the trap cannot work ----

// RUNNING_ON_VALGRIND of valgrind.h. On a real processor, the instructions change nothing.
bool runs_on_valgrind() noexcept {
  const std::array<std::uint64_t, 6> request{0x1001};
  std::uint64_t answer = 0;
  asm volatile(
      "rolq $3, %%rdi; rolq $13, %%rdi; rolq $61, %%rdi; rolq $51, %%rdi; xchgq %%rbx, %%rbx"
      : "+d"(answer)
      : "a"(request.data())
      : "cc", "memory");
  return answer != 0;
}

std::string_view obstacle_in_process() noexcept {
  if (runs_on_valgrind()) return "under valgrind";
  if (__tsan_acquire != nullptr) return "with ThreadSanitizer";
  if (__msan_unpoison != nullptr) return "with MemorySanitizer";
  const long file = untrapped_call(SYS_open, word_of("/proc/self/status"), O_RDONLY | O_CLOEXEC);
  if (file < 0) return {};
  std::array<char, 8192> buffer{};
  const long size = untrapped_call(SYS_read, file, word_of(buffer.data()), buffer.size());
  untrapped_call(SYS_close, file);
  const std::string_view status(buffer.data(), size > 0 ? static_cast<std::size_t>(size) : 0);
  // A debugger would stop at each SIGSYS.
  if (status.contains("TracerPid:") && !status.contains("TracerPid:\t0"))
    return "under a debugger or tracer";
  if (status.contains("x86_Thread_features:\tshstk")) return "with a shadow stack";
  return {};
}

struct Unwinding {
  void* first = nullptr;  // the frames before this one are those of the handler
  std::span<void*> frames;
  std::size_t count = 0;
};

_Unwind_Reason_Code add_frame(_Unwind_Context* frame, void* state) {
  Unwinding& stack = *static_cast<Unwinding*>(state);
  void* const address = std::bit_cast<void*>(_Unwind_GetIP(frame));
  if (address == nullptr || stack.count == stack.frames.size()) return _URC_END_OF_STACK;
  if (stack.count > 0 || address == stack.first) stack.frames[stack.count++] = address;
  return _URC_NO_REASON;
}

std::size_t unwind_from(greg_t first, std::span<void*> frames) noexcept {
  Unwinding stack{std::bit_cast<void*>(first), frames};
  _Unwind_Backtrace(&add_frame, &stack);
  return stack.count;
}

}  // namespace

std::size_t TrappedCall::unwind(std::span<void*> frames) const noexcept {
  greg_t* const registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
  const std::size_t count = unwind_from(registers[REG_RIP], frames);
  if (count != 1 || (number != SYS_clone && number != sys_clone3)) return count;
  // glibc has no unwind information for these two calls. Unwinds as if its function had returned.
  registers[REG_RIP] = *std::bit_cast<const greg_t*>(registers[REG_RSP]);
  registers[REG_RSP] += greg_t{sizeof(void*)};
  const std::size_t callers = unwind_from(registers[REG_RIP], frames.subspan(1));
  registers[REG_RSP] -= greg_t{sizeof(void*)};
  registers[REG_RIP] = word_of(instruction);
  return 1 + callers;
}

CallTrap::CallTrap(volatile char& selector, Listener& listener) noexcept {
  static const std::string_view of_process = obstacle_in_process();
  obstacle_ = of_process;
  if (!obstacle_.empty()) return;
  if (start_dispatch(selector) != 0) {
    obstacle_ = "on a kernel without Syscall User Dispatch (Linux 5.11)";
    return;
  }
  active_trap = {&selector, &listener};
  install_sigsys_handler();
  [[maybe_unused]] static const bool are_handlers_changed = unblock_in_all_handlers();
  was_blocked_ = (change_mask(SIG_UNBLOCK, sigsys_bit) & sigsys_bit) != 0;
}

CallTrap::~CallTrap() {
  if (!obstacle_.empty()) return;
  untrapped_call(SYS_prctl, pr_set_syscall_user_dispatch);
  active_trap = {};
  if (was_blocked_) change_mask(SIG_BLOCK, sigsys_bit);
}

long untrapped_call(long number, long first, long second, long third, long fourth,
                    long fifth) noexcept {
  return piccolo_untrapped_call(number, first, second, third, fourth, fifth);
}

bool is_code_of_call_trap(const void* address) noexcept {
  return word_of(address) >= word_of(&piccolo_untrapped_begin) &&
         word_of(address) < word_of(&piccolo_untrapped_end);
}

}  // namespace piccolo::sim

[[gnu::used]] void piccolo_trap_new_thread() noexcept {
  using namespace piccolo::sim;
  active_trap = {&selector_of_new_thread, listener_of_new_threads, true};
  start_dispatch(selector_of_new_thread);
  selector_of_new_thread = 1;
}

#else

namespace piccolo::sim {

std::size_t TrappedCall::unwind(std::span<void*>) const noexcept { return 0; }
CallTrap::CallTrap(volatile char&, Listener&) noexcept : obstacle_("on other CPUs than x86-64") {}
CallTrap::~CallTrap() = default;
long untrapped_call(long, long, long, long, long, long) noexcept { return -ENOSYS; }
bool is_code_of_call_trap(const void*) noexcept { return false; }

}  // namespace piccolo::sim

#endif
