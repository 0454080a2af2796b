#include "run_thread.hpp"

#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <optional>
#include <utility>

#include "calls/call.hpp"
#include "calls/call_trace.hpp"
#include "calls/inspector.hpp"
#include "calls/make_call.hpp"
#include "coverage/process_coverage.hpp"
#include "fs/mounts.hpp"
#include "machine/debug_hooks.hpp"
#include "memory/machine_limits.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/net_sim/program_events.hpp"
#include "process/crash.hpp"
#include "process/deadlock.hpp"
#include "process/outside_waits.hpp"
#include "process/process_tree.hpp"
#include "process/signal_delivery.hpp"
#include "scheduler/computation.hpp"

namespace piccolo::posix {
namespace {

bool is_alive(const Process& process, const Thread& thread) noexcept {
  return !process.has_ended() && !thread.ended;
}

SysResult attempt_call(Process& process, Thread& thread) {
  process.table.caller = {&process, &thread};
  if (debug_hooks != nullptr) debug_hooks->thread_runs(process, thread);
  if (thread.is_repeated) note_end_of_wait(process, thread);
  const SysResult result = make_call(process, thread);
  if (result != call_waits) return result;
  process.has_slept |= thread.has_deadline() || thread.cpu.rax == SYS_clock_nanosleep;
  note_wait(process, thread);
  return result;
}

void set_result(Thread& thread, SysResult result) noexcept {
  PICCOLO_ASSERT(result != call_waits && result != call_continues,
                 "a program would see an internal result");
  // rt_sigreturn(2) has no result.
  if (thread.cpu.has_all_registers == 0) thread.cpu.rax = static_cast<std::uint64_t>(result);
  thread.end_call();
}

// A signal has ended the wait. The call is repeated unless a handler runs first.
void leave_wait(Process& process, Thread& thread) {
  process.table.futexes.stop_waiting(thread);
  if (thread.written > 0) return set_result(thread, static_cast<SysResult>(thread.written));
  const bool can_restart = !thread.has_deadline() && is_repeated_after_signal(thread.cpu.rax);
  if (thread.interruption == Interruption::usual && !can_restart)
    thread.interruption = Interruption::fails;
  thread.repeats_call = true;
}

// The registers still have the number and the arguments of the call.
void show_to_coverage(Process& process, Thread& thread, SysResult result) {
  const CpuState& cpu = thread.cpu;
  if (cpu.rax == SYS_close) process.coverage->after_close(static_cast<int>(cpu.rdi));
  if ((cpu.rax != SYS_open && cpu.rax != SYS_openat) || result < 0) return;
  const auto path =
      Call{process, thread}.string(GuestString{cpu.rax == SYS_open ? cpu.rdi : cpu.rsi});
  if (path) process.coverage->after_open(*path, static_cast<int>(result));
}

void finish_call(Process& process, Thread& thread, SysResult result) {
  if (reached_limit != MachineLimit::none) report_reached_limit();
  thread.held_files.clear();
  if (result == call_waits) return leave_wait(process, thread);
  if (process.coverage != nullptr && thread.cpu.has_all_registers == 0)
    show_to_coverage(process, thread, result);
  set_result(thread, result);
  thread.interruption = Interruption::usual;
}

// See "Interruption of system calls and library functions by stop signals" in signal(7).
bool fails_after_stop(std::uint64_t call) noexcept {
  constexpr std::array calls{SYS_epoll_wait, SYS_epoll_pwait, SYS_epoll_pwait2,
                             SYS_semop,      SYS_semtimedop,  SYS_rt_sigtimedwait};
  return std::ranges::find(calls, static_cast<int>(call)) != calls.end();
}

Task<void> stay_stopped(Process* process, Thread* thread) {
  if (thread->repeats_call && fails_after_stop(thread->cpu.rax)) {
    thread->repeats_call = false;
    set_result(*thread, -EINTR);
  }
  thread->is_stopped = true;
  while (process->is_stopping() && is_alive(*process, *thread)) {
    process->check_stopped();
    const Result<void> woken = co_await thread->park();
    if (!woken) process->exit(1);
    thread->end_wait();
  }
  thread->is_stopped = false;
}

// No task, because the end of one lets other threads run, and a blocked signal can stay pending
// while the program is linked.
void act_on_signals(Process& process, Thread& thread) {
  while (is_alive(process, thread) && !process.is_stopping() && deliver_signal(process, thread))
    continue;
  process.wake_receivers();
}

void prepare_to_run(Process& process, Thread& thread) {
  PICCOLO_ASSERT(!thread.is_parked() && !thread.futex.is_queued, "a waiting thread would run");
  // Readings of the counter advance it, so it can be ahead of the clock.
  const auto now = static_cast<std::uint64_t>(process.clocks.peek(ClockBase::monotonic).count());
  if (!process.is_linking()) thread.cpu.time_stamp = std::max(thread.cpu.time_stamp, now);
  process.file_system.mounts().collect_stores(process.env);
  if (debug_hooks != nullptr) debug_hooks->thread_runs(process, thread);
}

// A prepared program does not make the linker's calls. How often a heap grows depends on the
// lengths of paths, and a run must be the same in another directory.
bool takes_time(const Process& process, std::uint64_t call) noexcept {
  return !process.is_linking() && call != SYS_brk;
}

// True if the scheduler stops the thread first.
bool begin_call(Process& process, Thread& thread, Computation& computation) {
  thread.begin_call();
  if (thread.crash_origin != nullptr) forget_recovered_fault(thread);
  if (!takes_time(process, thread.cpu.rax)) return false;
  process.timers.charge(thread.id, thread.cpu_time, cost_of_call);
  return computation.begin_call(thread.cpu.rax);
}

// After a stop before the call: a signal that has come meanwhile is delivered first, as on Linux.
void postpone_call(const Process& process, Thread& thread) noexcept {
  constexpr std::uint64_t size_of_syscall = 2;
  if (process.is_interrupted(thread)) {
    thread.cpu.rip -= size_of_syscall;
  } else {
    thread.repeats_call = true;
  }
}

}  // namespace

Task<void> run_thread(Process* process, Thread* thread) {
  Computation computation(*process, *thread);
  const bool is_traced = program_events::traces_calls(process->env);
  std::optional<CallTrace> trace;
  const auto inspector = Inspector::create(*process, *thread);
  for (;;) {
    if (process->may_have_signal(*thread)) act_on_signals(*process, *thread);
    if (!is_alive(*process, *thread)) break;
    if (process->is_stopping()) {
      co_await stay_stopped(process, thread);
      continue;
    }
    if (!std::exchange(thread->repeats_call, false)) {
      prepare_to_run(*process, *thread);
      const CpuStop stop = computation.run();
      if (process->has_ended()) break;
      if (stop.reason == CpuStop::Reason::fault) {
        raise_fault(*process, *thread, stop.fault);
      } else if (stop.reason != CpuStop::Reason::call) {
        co_await computation.let_others_run(stop.reason);
      }
      if (stop.reason != CpuStop::Reason::call) continue;
      if (begin_call(*process, *thread, computation)) {
        co_await computation.let_others_run(stop.reason);
        postpone_call(*process, *thread);
        continue;
      }
    }
    const std::uint64_t call = thread->cpu.rax;
    const bool is_charged = takes_time(*process, call);
    if (is_traced && !process->is_linking()) trace.emplace(*process, *thread);
    if (inspector) inspector->before_call();
    SysResult result = attempt_call(*process, *thread);
    while (result == call_waits && is_alive(*process, *thread) &&
           !process->is_interrupted(*thread)) {
      if (trace) trace->blocked();
      check_for_deadlock(*process, thread);
      const Result<void> woken = co_await thread->park();
      if (!woken) process->exit(1);  // another thread has thrown an exception
      thread->end_wait();
      thread->is_repeated = true;
      if (is_alive(*process, *thread)) result = attempt_call(*process, *thread);
    }
    thread->end_wait();
    if (result == call_continues) {
      PICCOLO_ASSERT(thread->rest_of_call.has_value(), "a call continues without a task");
      Task<SysResult> rest = std::move(*thread->rest_of_call);
      thread->rest_of_call.reset();
      result = co_await std::move(rest);
    }
    if (trace) trace->finished(result);
    trace.reset();
    if (inspector) inspector->after_call(result);
    finish_call(*process, *thread, result);
    // After `execve`, only a program that is not prepared is still being linked.
    const bool has_executed = (call == SYS_execve || call == SYS_execveat) && result == 0;
    if (is_charged && !has_executed && is_alive(*process, *thread) &&
        computation.end_call(call, result))
      co_await computation.let_others_run(CpuStop::Reason::call);
  }
  if (inspector) inspector->thread_ends();
  process->remove(*thread);
  if (process->threads().empty()) {
    co_await process->tree.end(process);
  } else if (!process->has_ended()) {
    check_for_deadlock(*process, nullptr);
  }
}

}  // namespace piccolo::posix
