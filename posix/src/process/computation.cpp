#include "process/computation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstdio>
#include <ctime>
#include <fstream>
#include <stdexcept>
#include <utility>

#include "machine/debug_hooks.hpp"
#include "piccolo/net_sim/rule_failed.hpp"
#include "process/crash.hpp"
#include "process/deadlock.hpp"
#include "process/process_tree.hpp"
#include "process/program_name.hpp"
#include "process/rseq.hpp"
#include "process/signal_delivery.hpp"

namespace piccolo::posix {
namespace {

Duration real_processor_time() noexcept {
  timespec now{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return std::chrono::seconds(now.tv_sec) + Duration(now.tv_nsec);
}

bool has_debugger() {
  static const bool is_traced = [] {
    std::ifstream status("/proc/self/status");
    std::string word;
    while (status >> word && word != "TracerPid:") continue;
    return status >> word && word != "0";
  }();
  return is_traced;
}

// The number of instructions to search after so many ticks. A step costs microseconds, so this
// keeps searches to a few percent of a long computation.
std::size_t search_length(std::size_t ticks) noexcept {
  constexpr std::size_t rarest = 256;
  constexpr std::size_t per_tick = 32;
  if (!std::has_single_bit(ticks) && ticks % rarest != 0) return 0;
  return std::min(ticks * per_tick, SpinLoop::longest);
}

}  // namespace

Duration GrowingPause::next() noexcept {
  return std::exchange(next_, std::min(2 * next_, longest));
}

Task<void> pause_thread(Process* process, Thread* thread, Duration time) {
  const TimePoint begin = process->env.clock.now();
  thread->end_wait();
  thread->wait_until(begin + time);
  const Result<void> woken = co_await thread->park();
  if (!woken) process->exit(1);  // another thread has thrown an exception
  thread->end_wait();
  const CpuTime used{process->env.clock.now() - begin, Duration(0)};
  process->timers.charge(thread->id, thread->cpu_time, used);
}

void check_busy_time(const Process& process, const Thread& thread, Duration time,
                     std::string_view detail) {
  const std::optional<Duration> longest = process.tree.settings.busy_max;
  if (!longest || time < *longest) return;
  note_failure(process, thread.cpu, "the thread busy-looped");
  throw std::runtime_error(fmt::format("`{}` busy-looped for {}{}", process.started_with.path,
                                       format_duration(time), detail));
}

// A thread that has just left a loop often enters the next one, and the timer takes milliseconds.
CpuStop Computation::search_at_once() {
  has_spun_ = false;
  constexpr std::size_t longest = 64;
  for (std::size_t most = 8; most <= longest && !has_debugger(); most *= 2) {
    const CpuStop stop = loop_.search(thread_.cpu, most);
    if (stop.reason != CpuStop::Reason::stalled) return stop;
  }
  return run_until_call(thread_.cpu);
}

// Watching the memory of a loop is cheaper than running it, and notices its end.
CpuStop Computation::search_after_yield() {
  constexpr std::size_t first_search = 4;
  constexpr std::size_t per_yield = 16;
  const CpuStop yields{CpuStop::Reason::yields, {}};
  if (++yields_ == 1) pauses_ = GrowingPause(first_pause);
  if (yields_ < first_search || !std::has_single_bit(yields_)) return yields;
  const std::size_t most = std::min(yields_ * per_yield, SpinLoop::longest);
  const CpuStop stop = loop_.search(thread_.cpu, most, true);
  return stop.reason == CpuStop::Reason::stalled ? yields : stop;
}

CpuStop Computation::run_long() {
  const Duration begin = real_processor_time();
  // A debugger sees each step, which makes it a hundred times as slow.
  const Duration first_search = std::chrono::seconds(has_debugger() ? 2 : 0);
  Duration next_note = std::chrono::seconds(1);
  std::size_t ticks = 0;
  CpuStop stop{CpuStop::Reason::stalled, {}};
  while (stop.reason == CpuStop::Reason::stalled) {
    check_limits();
    if (process_.has_ended()) break;
    const Duration used = real_processor_time() - begin;
    if (used >= next_note) {
      // Not in the log, which must not depend on real time. The report of a `hang` shows it.
      const std::string what = fmt::format("has computed for {} of real time without a system call",
                                           format_duration(next_note));
      fmt::print(stderr, "{}\n", describe(what));
      next_note *= 4;
    }
    if (used >= first_search) stop = loop_.search(thread_.cpu, search_length(++ticks));
    if (stop.reason == CpuStop::Reason::stalled) stop = run_until_call(thread_.cpu);
  }
  return stop;
}

Task<void> Computation::let_others_run(CpuStop::Reason reason) {
  process_.can_be_prepared = false;
  if (reason == CpuStop::Reason::spins) {
    co_await wait_for_memory();
    has_spun_ = true;
  } else {
    co_await pause_thread(&process_, &thread_, pauses_.next());
  }
  if (!process_.has_ended() && !abort_rseq(process_, thread_))
    raise_fault(process_, thread_, protection_fault);
}

Task<void> Computation::wait_for_memory() {
  constexpr Duration worth_a_warning = std::chrono::seconds(10);
  const TimePoint begin = process_.env.clock.now();
  GrowingPause pauses(first_pause);
  bool has_warned = false;
  for (;;) {
    co_await pause_thread(&process_, &thread_, pauses.next());
    if (process_.has_ended() || thread_.ended || process_.is_interrupted(thread_)) break;
    process_.memory->move_in();
    if (loop_.has_memory_changed()) break;
    const Duration time = process_.env.clock.now() - begin;
    check_busy_time(process_, thread_, time, {});
    if (time >= worth_a_warning && !std::exchange(has_warned, true)) {
      const std::string text = describe("has busy-looped for 10 s");
      if (is_loop_endless()) {
        note_failure(process_, thread_.cpu, text);
        throw RuleFailed("hang", text);
      }
      process_.env.log.warn("{}", text.substr(0, text.find('\n')));
    }
    loop_.turn(thread_.cpu);
  }
}

bool Computation::is_loop_endless() {
  const auto is_shared = [this](const SpinLoop::Range& range) {
    return process_.futex_place(range.address).memory != process_.memory.get();
  };
  return std::ranges::none_of(loop_.ranges(), is_shared) && !can_others_wake(process_, thread_);
}

std::string Computation::describe(std::string_view what) const {
  return fmt::format("thread {} of `{}` {}{}", thread_.id, program_name(process_.started_with),
                     what, place_and_stack(process_, thread_.cpu));
}

}  // namespace piccolo::posix
