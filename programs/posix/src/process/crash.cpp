#include "process/crash.hpp"

#include <fmt/format.h>

#include <bit>
#include <chrono>
#include <csignal>
#include <cstring>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>

#include "image/call_stack.hpp"
#include "machine/debug_hooks.hpp"
#include "piccolo/net_sim/program_events.hpp"
#include "piccolo/net_sim/rule_failed.hpp"
#include "process/process_tree.hpp"
#include "process/program_name.hpp"
#include "process/signal_frame.hpp"

namespace piccolo::posix {
namespace {

// " in insert at cache.cpp:12". A program in /usr/lib has only functions of the system.
std::string place_of(const CallStack& stack) {
  if (!stack.place.empty()) return " in " + stack.place;
  for (const std::string& function : stack.functions) {
    if (!function.ends_with("(libc.so.6)")) return " in " + function;
  }
  return {};
}

std::string lines_of(const CallStack& stack) {
  std::string text = stack.functions.empty() ? "" : "\nstack:";
  for (const std::string& function : stack.functions) text.append("\n  ").append(function);
  return text;
}

// Being sent such a signal by another process is not the receiver's bug.
bool is_own_crash(const Process& process, const siginfo_t& info) noexcept {
  const int sender = sender_of(info);
  return (signal_set(info.si_signo) & crash_signals) != 0 && (sender == 0 || sender == process.id);
}

bool may_crash(const Process& process) noexcept {
  return process.tree.settings.children_may_crash && !process.tree.is_first(process);
}

void check_crash(Process& process, const CrashOrigin& origin) {
  if (origin.signal != SIGABRT || !process.tree.settings.may_abort) report_crash(process, origin);
}

CrashOrigin origin_of(const Thread& thread, const siginfo_t& info) noexcept {
  CrashOrigin origin;
  origin.signal = info.si_signo;
  if (info.si_code > 0) origin.address = std::bit_cast<std::uint64_t>(info.si_addr);
  origin.cpu = thread.cpu;
  return origin;
}

bool is_below_frame(const Thread& thread, const CrashOrigin& origin) noexcept {
  // With the return address popped, as in rt_sigreturn(2).
  return thread.cpu.rsp <= origin.frame + sizeof origin.frame &&
         (!origin.stack.contains(origin.frame) || origin.stack.contains(thread.cpu.rsp));
}

// A handler that has left with longjmp(3) has not told us.
bool is_in_handler(Process& process, const Thread& thread) {
  const CrashOrigin* const origin = thread.crash_origin.get();
  return origin != nullptr && origin->frame != 0 && is_below_frame(thread, *origin) &&
         has_signal_frame(process, origin->frame, origin->cpu);
}

}  // namespace

bool note_possible_crash(Process& process, Thread& thread, const siginfo_t& info) {
  if (!is_own_crash(process, info) || is_in_handler(process, thread)) return false;
  thread.crash_origin = std::make_unique<CrashOrigin>(origin_of(thread, info));
  thread.crash_origin->stack = thread.signal_stack;
  return true;
}

void note_end_of_handler(Process& process, Thread& thread, std::uint64_t frame) {
  CrashOrigin* const origin = thread.crash_origin.get();
  if (origin == nullptr || origin->frame != frame) return;
  origin->frame = 0;
  const bool calls_function = thread.cpu.rsp + sizeof frame == origin->cpu.rsp &&
                              process.read_value<std::uint64_t>(thread.cpu.rsp) == origin->cpu.rip;
  if (!calls_function) return;
  origin->time = process.env.clock.now();
  process.last_panic = std::move(thread.crash_origin);
}

void forget_recovered_fault(Thread& thread) noexcept {
  if (!is_below_frame(thread, *thread.crash_origin)) thread.crash_origin.reset();
}

void check_fatal_signal(Process& process, const Thread& thread, const siginfo_t& info) {
  if (!is_own_crash(process, info) || may_crash(process)) return;
  // The handler has raised the signal again, and returned.
  if (thread.crash_origin != nullptr && thread.crash_origin->cpu.rip == thread.cpu.rip)
    return check_crash(process, *thread.crash_origin);
  if (is_in_handler(process, thread)) return check_crash(process, *thread.crash_origin);
  if (sender_of(info) != 0) {  // kill(2) may have chosen another thread
    for (const Thread& each : process.threads()) {
      if (is_in_handler(process, each)) return check_crash(process, *each.crash_origin);
    }
  }
  check_crash(process, origin_of(thread, info));
}

void check_exit(Process& process, Thread& thread, int code) {
  if (code == 0 || may_crash(process)) return;
  // What a forked copy exits with is an answer to its parent.
  if (process.has_executed && is_in_handler(process, thread))
    return check_crash(process, *thread.crash_origin);
  // Go turns a fault into a call of `panic`, and exits with 2 unless the program recovers.
  constexpr int code_of_panic = 2;
  constexpr Duration longest_panic = std::chrono::seconds(5);
  const CrashOrigin* const panic = process.last_panic.get();
  if (code == code_of_panic && panic != nullptr &&
      process.env.clock.now() - panic->time <= longest_panic) {
    report_crash(process, *panic);
  }
}

void report_crash(Process& process, const CrashOrigin& origin) {
  process.memory->move_in();
  const CallStack stack = call_stack(*process.memory, origin.cpu);
  const std::string name = program_name(process.started_with);
  const std::string what = origin.signal == SIGABRT ? fmt::format("`{}` aborted (SIGABRT)", name)
                                                    : fmt::format("`{}` crashed with SIG{}", name,
                                                                  ::sigabbrev_np(origin.signal));
  const std::string at = origin.address ? fmt::format(" at address {:#x}", *origin.address) : "";
  fail_as_crash(process, origin.cpu, {what, at, place_of(stack), lines_of(stack)});
}

void fail_as_crash(Process& process, const CpuState& cpu, const CrashText& text) {
  const std::string detail = text.what + text.address + text.place + text.lines;
  // A program that stayed down would only cause other failures.
  const bool restarts = process.tree.settings.restarts_after.has_value();
  if (restarts && program_events::is_crash_tolerated(process.env, detail)) return;
  note_failure(process, cpu, text.what + text.address);
  throw RuleFailed(piccolo::detail::FailureOrigin::program_crash, "crash", detail,
                   text.what + text.place);
}

std::string place_and_stack(Process& process, const CpuState& cpu) {
  process.memory->move_in();
  const CallStack stack = call_stack(*process.memory, cpu);
  return place_of(stack) + lines_of(stack);
}

}  // namespace piccolo::posix
