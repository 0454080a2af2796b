#include "process/signal_delivery.hpp"

#include <bit>
#include <cerrno>
#include <optional>

#include "process/crash.hpp"
#include "process/process_table.hpp"
#include "process/rseq.hpp"
#include "process/signal_frame.hpp"

namespace piccolo::posix {
namespace {

// The thread has waited in a call, whose number is still in its register.
void interrupt_call(Thread& thread, const SignalAction& action) noexcept {
  constexpr std::uint64_t size_of_syscall = 2;
  const bool restarts = thread.interruption == Interruption::restarts ||
                        (thread.interruption == Interruption::usual && action.has(SA_RESTART));
  if (restarts) {
    thread.cpu.rip -= size_of_syscall;
  } else {
    thread.cpu.rax = static_cast<std::uint64_t>(-EINTR);
  }
  thread.repeats_call = false;
}

// False if its frame cannot be written.
bool run_handler(Process& process, Thread& thread, const siginfo_t& info) {
  SignalAction& stored = process.signals.action(info.si_signo);
  const SignalAction action = stored;
  if (action.has(SA_RESETHAND)) stored.handler = SignalAction::by_default;
  if (thread.repeats_call) interrupt_call(thread, action);
  const SignalSet during_call = thread.blocked_signals;
  thread.end_call();
  if (!abort_rseq(process, thread)) return false;
  const bool is_origin = note_possible_crash(process, thread, info);
  if (!enter_handler(process, thread, info, action, thread.blocked_signals)) return false;
  if (is_origin) thread.crash_origin->frame = thread.cpu.rsp;
  thread.blocked_signals = during_call | action.mask;
  if (!action.has(SA_NODEFER)) thread.blocked_signals |= signal_set(info.si_signo);
  return true;
}

void act_by_default(Process& process, Thread& thread, const siginfo_t& info) {
  const int signal = info.si_signo;
  if ((signal_set(signal) & stop_signals) == 0) {
    check_fatal_signal(process, thread, info);
    process.end(signal);
  } else if (signal == SIGSTOP || !process.table.is_orphaned(process.group)) {
    process.stop(signal);
  }
}

siginfo_t signal_for(const CpuFault& fault) noexcept {
  siginfo_t info = kernel_signal(fault.signal, fault.code);
  info.si_addr = std::bit_cast<void*>(fault.address);
  return info;
}

bool can_handle(const Process& process, const Thread& thread, int signal) noexcept {
  return process.signals.action(signal).has_handler() &&
         (thread.blocked_signals & signal_set(signal)) == 0;
}

void handle_or_end(Process& process, Thread& thread, const siginfo_t& info) {
  if (run_handler(process, thread, info)) return;
  if (info.si_signo == SIGSEGV) return act_by_default(process, thread, info);
  const siginfo_t failure = signal_for(protection_fault);
  if (!can_handle(process, thread, SIGSEGV) || !run_handler(process, thread, failure))
    act_by_default(process, thread, failure);
}

}  // namespace

bool deliver_signal(Process& process, Thread& thread) {
  const std::optional<siginfo_t> info = process.next_signal(thread);
  if (!info) return false;
  if (process.signals.action(info->si_signo).has_handler()) {
    handle_or_end(process, thread, *info);
  } else if (!process.ignores(*info)) {
    act_by_default(process, thread, *info);
  }
  return true;
}

void raise_fault(Process& process, Thread& thread, CpuFault fault) {
  constexpr std::uint32_t page_fault = 14;
  if (fault.trap == page_fault) {
    // The real kernel takes reserved addresses for mapped, and decides which pages are present.
    const bool is_mapped = process.memory->is_mapped(fault.address);
    if (fault.signal == SIGSEGV) fault.code = is_mapped ? SEGV_ACCERR : SEGV_MAPERR;
    fault.error &= ~1U;
  }
  thread.last_fault = fault;
  const siginfo_t info = signal_for(fault);
  if (can_handle(process, thread, fault.signal)) return handle_or_end(process, thread, info);
  act_by_default(process, thread, info);
}

}  // namespace piccolo::posix
