#include "run_thread.hpp"

#include <fmt/format.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <string>
#include <utility>

#include "calls/call_names.hpp"
#include "calls/call_trace.hpp"
#include "calls/inspector.hpp"
#include "calls/make_call.hpp"
#include "fs/mounts.hpp"
#include "machine/debug_hooks.hpp"
#include "memory/machine_limits.hpp"
#include "piccolo/net_sim/program_events.hpp"
#include "process/computation.hpp"
#include "process/crash.hpp"
#include "process/deadlock.hpp"
#include "process/process_tree.hpp"
#include "process/signal_delivery.hpp"

namespace piccolo::posix {
namespace {

// Errors that a fault causes for as long as it lasts.
bool is_lack_of_resource(SysResult result) noexcept {
  constexpr std::array errors{-EMFILE, -ENFILE, -ENOSPC, -EIO};
  return result < 0 && std::ranges::find(errors, result) != errors.end();
}

// A program that never waits must not stop the virtual time. So after many system calls without a
// wait, a thread sleeps for as long as they would take.
class BusyCalls {
 public:
  // True if the thread must pause.
  bool count(TimePoint now, std::uint64_t call, SysResult result) noexcept {
    // A prime, so that the pauses fall at all places of a loop.
    constexpr std::uint32_t calls_before_pause = 997;
    if (now != until_) *this = BusyCalls(now);
    if (result < 0 && result != call_waits && result != -EAGAIN) {
      failed_call_ = call;
      error_ = static_cast<int>(-result);
      // In a long loop, ten of these fill the longest pause: 1 ms each, as in `FailingCalls`.
      if (is_lack_of_resource(result) && until_ - since_ >= GrowingPause::longest)
        calls_ += calls_before_pause / 10;
    }
    return ++calls_ >= calls_before_pause;
  }

  Task<void> pause(Process* process, Thread* thread) {
    std::string detail;
    if (error_ != 0 && process->tree.settings.busy_max) {
      detail = fmt::format("; its last error was {} from `{}`", ::strerrorname_np(error_),
                           call_name(failed_call_));
    }
    check_busy_time(*process, *thread, until_ - since_, detail);
    co_await pause_thread(process, thread, pauses_.next());
    until_ = process->env.clock.now();
    calls_ = 0;
  }

  explicit BusyCalls(TimePoint now = {}) noexcept : since_(now), until_(now) {}

 private:
  TimePoint since_;
  TimePoint until_;  // the end of the last pause
  std::uint32_t calls_ = 0;
  GrowingPause pauses_{std::chrono::microseconds(200)};
  std::uint64_t failed_call_ = 0;
  int error_ = 0;
};

// A thread that lacks a resource may try again at once until the fault ends. If some of its calls
// take microseconds, `BusyCalls` does not notice it, and millions of attempts would be simulated.
class FailingCalls {
 public:
  static constexpr Duration pause = std::chrono::milliseconds(1);

  // True if the thread must pause.
  bool count(TimePoint now, SysResult result) noexcept {
    // More than `BusyCalls` allows, which therefore keeps the loops that it notices.
    constexpr std::uint32_t failures_before_pause = 1000;
    if (!is_lack_of_resource(result)) return false;
    failures_ = now - last_ < pause ? std::min(failures_ + 1, failures_before_pause) : 1;
    const bool must_pause = failures_ == failures_before_pause;
    last_ = must_pause ? now + pause : now;
    return must_pause;
  }

 private:
  TimePoint last_;
  std::uint32_t failures_ = 0;  // each soon after the one before
};

bool is_alive(const Process& process, const Thread& thread) noexcept {
  return !process.has_ended() && !thread.ended;
}

SysResult attempt_call(Process& process, Thread& thread) {
  process.table.caller = {&process, &thread};
  if (debug_hooks != nullptr) debug_hooks->thread_runs(process, thread);
  const SysResult result = make_call(process, thread);
  if (result == call_waits && (thread.has_deadline() || thread.cpu.rax == SYS_clock_nanosleep))
    process.has_slept = true;
  return result;
}

void set_result(Thread& thread, SysResult result) noexcept {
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

void finish_call(Process& process, Thread& thread, SysResult result) {
  if (reached_limit != MachineLimit::none) report_reached_limit();
  thread.held_files.clear();
  if (result == call_waits) return leave_wait(process, thread);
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
  // Readings of the counter advance it, so it can be ahead of the clock.
  const auto now = static_cast<std::uint64_t>(process.monotonic().count());
  thread.cpu.time_stamp = std::max(thread.cpu.time_stamp, now);
  process.file_system.mounts().collect_stores(process.env);
  if (debug_hooks != nullptr) debug_hooks->thread_runs(process, thread);
}

// How often a heap grows depends on the lengths of paths, and a run must be the same in another
// directory.
bool takes_time(std::uint64_t call) noexcept { return call != SYS_brk; }

void begin_call(Process& process, Thread& thread) {
  thread.begin_call();
  thread.naps.note_call(thread.cpu.rax);
  if (thread.crash_origin != nullptr) forget_recovered_fault(thread);
  if (!process.is_linking() && takes_time(thread.cpu.rax))
    process.timers.charge(thread.id, thread.cpu_time, cost_of_call);
}

}  // namespace

Task<void> run_thread(Process* process, Thread* thread) {
  Computation computation(*process, *thread);
  BusyCalls busy;
  FailingCalls failing;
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
      begin_call(*process, *thread);
    }
    const std::uint64_t call = thread->cpu.rax;
    const bool is_of_linker = process->is_linking();
    if (is_traced && !is_of_linker) trace.emplace(*process, *thread);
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
      Task<SysResult> rest = std::move(*thread->rest_of_call);
      thread->rest_of_call.reset();
      result = co_await std::move(rest);
    }
    if (trace) trace->finished(result);
    trace.reset();
    if (inspector) inspector->after_call(result);
    finish_call(*process, *thread, result);
    // The linker's calls leave no trace here, because a prepared program does not make them.
    if (is_of_linker || !takes_time(call)) continue;
    const TimePoint now = process->env.clock.now();
    const bool can_pause = !process->is_linking() && is_alive(*process, *thread);
    if (busy.count(now, call, result) && can_pause) {
      failing = {};
      co_await busy.pause(process, thread);
    } else if (failing.count(now, result) && can_pause) {
      co_await pause_thread(process, thread, FailingCalls::pause);
    }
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
