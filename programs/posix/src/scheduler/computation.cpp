#include "scheduler/computation.hpp"

#include <fmt/format.h>
#include <sys/syscall.h>

#include <algorithm>
#include <bit>
#include <cstdio>
#include <ctime>
#include <fstream>
#include <span>
#include <stdexcept>
#include <utility>

#include "machine/debug_hooks.hpp"
#include "machine/shortcuts.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/detail/simulator_limit.hpp"
#include "piccolo/net_sim/rule_failed.hpp"
#include "piccolo/os/busy_thread.hpp"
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

Computation::Computation(Process& process, Thread& thread)
    : process_(process),
      thread_(thread),
      steering_(process.tree.settings.steering.get()),
      preemptor_(process, thread) {
  thread.time_slice = &slice_;
}

// ---- running ----

CpuStop Computation::run() {
  process_.memory->move_in();
  const AddressSpace::Account& account = process_.memory->account;
  if (account.granted != 0 || !account.is_open) process_.table.memory.update(process_);
  preemptor_.prepare_to_run();
  const std::uint32_t turn = slice_.take_turn();
  offer_readings();
  CpuStop stop = turn != 0 && process_.memory->is_concurrent ? run_turn(turn) : run_to_stop();
  while (!process_.has_ended()) {
    if (preemptor_.is_breakpoint(stop)) {
      is_preempted_ = preemptor_.stops_at_breakpoint();
    } else if (!preemptor_.repairs(stop)) {
      break;
    }
    stop = is_preempted_ ? CpuStop{CpuStop::Reason::preempted, {}} : run_to_stop();
  }
  count_readings();
  if (stop.reason == CpuStop::Reason::yields) stop = search_after_yield();
  if (stop.reason == CpuStop::Reason::yields) {
    // A loop that also makes system calls gets its turns for those.
    constexpr std::size_t yields_without_calls = 4;
    if (yields_ >= yields_without_calls) slice_.add_pauses(process_.env.clock.now());
  } else if (turn == 0 || stop.reason != CpuStop::Reason::preempted) {
    yields_ = 0;
  }
  check_limits();
  return stop;
}

// The description of a busy thread is renewed only seldom, because it takes long.
void Computation::note_tick() {
  constexpr std::uint64_t growth = 4;
  running_cpu().has_ticked = false;
  watch_real_memory();
  os::BusyThread* const busy = os::BusyThread::of_worker;
  if (busy == nullptr || !busy->is_wanted || process_.has_ended()) return;
  if (++ticks_ < growth * std::max<std::uint64_t>(busy->ticks, 1)) return;
  const std::string text =
      fmt::format("thread {} of `{}`{}", thread_.id, program_name(process_.started_with),
                  place_and_stack(process_, thread_.cpu));
  busy->text.at(text.copy(busy->text.data(), busy->text.size() - 1)) = '\0';
  busy->is_polling = is_spinning_ || yields_ > 0 || slice_.is_polling();
  busy->ticks = ticks_;
}

// The linker, a timer of processor time, a listed preemption and the steering of a test suite must
// each see every reading.
void Computation::offer_readings() {
  FastClock& clock = thread_.cpu.clock;
  first_step_ = clock.step = clock.steps_end = nullptr;
  if (process_.is_linking() || process_.timers.watches_cpu() || preemptor_.waits_at_clocks() ||
      (steering_ != nullptr && steering_->after_reading))
    return;
  const TimePoint now = process_.env.clock.now();
  const std::span<const std::uint16_t> steps = slice_.next_readings(now);
  first_step_ = clock.step = steps.data();
  clock.steps_end = steps.data() + steps.size();
  clock.earliest = now.time_since_epoch().count();
  clock.last = process_.clocks.last_reading().time_since_epoch().count();
  clock.offsets = {process_.clocks.offset(ClockBase::wall).count(),
                   process_.clocks.offset(ClockBase::monotonic).count()};
}

// Each is charged like a system call.
void Computation::count_readings() {
  FastClock& clock = thread_.cpu.clock;
  const auto count = static_cast<std::uint32_t>(clock.step - first_step_);
  clock.steps_end = clock.step;
  if (count == 0) return;
  process_.clocks.advance_to(ClockBase::monotonic, Duration(clock.last + clock.offsets[1]));
  slice_.add_readings(count, process_.env.clock.now());
  process_.timers.charge(thread_.id, thread_.cpu_time,
                         {cost_of_call.user * count, cost_of_call.system * count});
  yields_ = 0;
}

CpuStop Computation::run_to_stop() {
  CpuStop stop = preemptor_.step();
  if (stop.reason == CpuStop::Reason::stepped)
    stop = has_spun_ ? search_at_once() : run_until_call(thread_.cpu);
  if (stop.reason == CpuStop::Reason::stalled) stop = run_long();
  // A prepared program takes no time to link, and no other thread runs meanwhile.
  while (stop.reason == CpuStop::Reason::yields && process_.is_linking() &&
         process_.threads().size() == 1) {
    stop = run_long();
  }
  return stop;
}

// The pause is so long that each spinning thread looks at its memory meanwhile. If there is no
// atomic instruction before the next system call, the thread goes on without a pause.
CpuStop Computation::run_turn(std::uint32_t number) {
  constexpr std::uint64_t atomics_max = 4;
  process_.memory->clear_common_breakpoints();  // or the result would depend on them
  thread_.cpu.clock.steps_end = thread_.cpu.clock.step;
  std::size_t steps_left = slice_.steps_for_turns();
  const CpuStop stop = run_to_atomic(thread_.cpu, mix64(number) % atomics_max, steps_left);
  shortcuts.steps_of_turns += slice_.steps_for_turns() - steps_left;
  slice_.end_turn(stop.reason == CpuStop::Reason::stepped, steps_left);
  if (stop.reason == CpuStop::Reason::stepped) {
    end_of_slice_ = GrowingPause::longest;
  } else if (stop.reason != CpuStop::Reason::stalled) {
    return stop;
  }
  return {CpuStop::Reason::preempted, {}};
}

// Through the vsyscall page, a call cannot be made again after a signal handler.
bool Computation::begin_call(std::uint64_t call) {
  slice_.begin_call(call, process_.env.clock.now());
  if (call != SYS_futex) {
    is_spinning_ = false;
    spins_with_locks_ = 0;
  }
  const bool may_be_vsyscall = call == SYS_gettimeofday || call == SYS_time || call == SYS_getcpu;
  return is_preempted_ = !may_be_vsyscall && preemptor_.stops_at_call(call, false);
}

// After a signal has interrupted the call, it is not over.
bool Computation::end_call(std::uint64_t call, std::int64_t result) {
  end_of_slice_ = slice_.end_call(call, result, process_.env.clock.now());
  if (steering_ != nullptr && !reads_clock(call)) ++steering_->calls;
  if (steering_ != nullptr && reads_clock(call) && steering_->after_reading)
    end_of_slice_ += steering_->after_reading();
  is_preempted_ = !thread_.repeats_call && preemptor_.stops_at_call(call, true);
  return is_preempted_ || end_of_slice_.count() > 0;
}

// ---- loops ----

CpuStop Computation::search(std::size_t most) {
  const CpuStop stop = loop_.search(thread_.cpu, most);
  return stop.reason == CpuStop::Reason::stalled ? loop_.search_counting(thread_.cpu, most) : stop;
}

// A thread that has just left a loop often enters the next one, and the timer takes milliseconds.
CpuStop Computation::search_at_once() {
  has_spun_ = false;
  constexpr std::size_t short_loop = 64;
  const std::size_t longest =
      std::max(short_loop, std::bit_ceil(SpinLoop::known_length(thread_.cpu.rip)));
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
  process_.memory->clear_common_breakpoints();  // or the result would depend on them
  const CpuStop stop = loop_.search(thread_.cpu, most, true);
  return stop.reason == CpuStop::Reason::stalled ? yields : stop;
}

CpuStop Computation::run_long() {
  Duration begin = real_processor_time();
  const std::uint16_t* step = thread_.cpu.clock.step;
  // A debugger sees each step, which makes it a hundred times as slow.
  const Duration first_search = std::chrono::seconds(has_debugger() ? 2 : 0);
  Duration next_note = std::chrono::seconds(1);
  std::size_t ticks = 0;
  CpuStop stop{CpuStop::Reason::stalled, {}};
  while (stop.reason == CpuStop::Reason::stalled) {
    check_limits();
    if (process_.has_ended()) break;
    // A reading of `FastClock` ends a computation, as a system call does.
    if (std::exchange(step, thread_.cpu.clock.step) != thread_.cpu.clock.step) {
      begin = real_processor_time();
      ticks = 0;
    }
    const Duration used = real_processor_time() - begin;
    if (used >= next_note) {
      note_long_run(next_note);
      next_note *= 4;
    }
    if (used >= first_search) {
      const std::size_t known = SpinLoop::known_length(thread_.cpu.rip);
      constexpr std::size_t iterations = 3;  // that a search needs at most
      stop = search(std::max(search_length(++ticks), iterations * known));
      if (known != 0 && stop.reason == CpuStop::Reason::stalled) SpinLoop::forget(known);
    }
    if (stop.reason == CpuStop::Reason::stalled) stop = run_until_call(thread_.cpu);
  }
  return stop;
}

// Not in the log, which must not depend on real time. The report of a `hang` shows it.
void Computation::note_long_run(Duration used) {
  constexpr Duration longest_beside_others = std::chrono::seconds(16);
  const bool may_wait = can_others_wake(process_, thread_);
  const std::string what =
      fmt::format("has computed for {} of real time without a system call", format_duration(used));
  const std::string advice = may_wait ? fmt::format("; {}", piccolo::detail::may_wait_in_loop) : "";
  if (may_wait && used >= longest_beside_others && !has_debugger()) {
    fail_at_simulator_limit(
        describe(what, advice + ", which needs a sleep or another system call in its loop"));
  }
  fmt::print(stderr, "{}\n", describe(what, advice));
}

// ---- waiting ----

Task<void> Computation::let_others_run(CpuStop::Reason reason) {
  process_.can_be_prepared = false;
  const TimePoint stopped_at = process_.env.clock.now();
  if (std::exchange(is_preempted_, false)) co_await preemptor_.wait();
  Duration busy{0};
  if (const Duration time = std::exchange(end_of_slice_, Duration(0)); time.count() > 0) {
    check_busy_time(slice_.time_without_wait(), slice_.last_error());
    if (!process_.has_ended() && !thread_.ended) busy = co_await pause(time);
  }
  if (reason == CpuStop::Reason::spins) {
    co_await wait_for_memory();
    has_spun_ = true;
  } else {
    if (reason == CpuStop::Reason::yields) {
      const Duration yielded = co_await pause(pauses_.next());
      busy += yielded;
    }
    slice_.resume(stopped_at, process_.env.clock.now(), busy);
  }
  if (reason != CpuStop::Reason::call && !process_.has_ended() && !abort_rseq(process_, thread_))
    raise_fault(process_, thread_, protection_fault);
}

// Returns early if something wakes the thread. The result counts as processor time, which excludes
// the time for which a fault has frozen the process.
Task<Duration> Computation::pause(Duration time) {
  const TimePoint begin = process_.env.clock.now();
  thread_.end_wait();
  thread_.wait_until(begin + time);
  const Result<void> woken = co_await thread_.park();
  if (!woken) process_.exit(1);  // another thread has thrown an exception
  thread_.end_wait();
  const Duration used = std::min(process_.env.clock.now() - begin, time);
  process_.timers.charge(thread_.id, thread_.cpu_time, {used, Duration(0)});
  co_return used;
}

void Computation::check_busy_time(Duration time, std::string_view detail) const {
  const std::optional<Duration> longest = process_.tree.settings.busy_max;
  if (!longest || time < *longest) return;
  note_failure(process_, thread_.cpu, "the thread busy-looped");
  throw std::runtime_error(fmt::format("`{}` busy-looped for {}{}", process_.started_with.path,
                                       format_duration(time), detail));
}

// A thread that waits for the lock of a loop changes that lock, and so do other threads that poll
// under it. The loop then runs and is found again. It must not be parked at the same place each
// time, where it may hold the lock, and its pauses must keep growing.
Task<void> Computation::wait_for_memory() {
  constexpr Duration worth_a_warning = std::chrono::seconds(10);
  is_spinning_ = true;
  spins_with_locks_ = loop_.may_lock() ? spins_with_locks_ + 1 : 0;
  if (spins_with_locks_ > 1) {
    turn_loop();
  } else {
    pauses_of_loop_ = GrowingPause(first_pause);
  }
  bool has_warned = false;
  for (Duration time{0};;) {
    const Duration paused = co_await pause(pauses_of_loop_.next());
    time += paused;
    if (process_.has_ended() || thread_.ended || process_.is_interrupted(thread_)) break;
    process_.memory->move_in();
    if (loop_.has_memory_changed()) break;
    check_busy_time(time, {});
    if (time >= worth_a_warning && !std::exchange(has_warned, true)) {
      const std::string text = describe("has busy-looped for 10 s");
      if (is_loop_endless()) {
        note_failure(process_, thread_.cpu, text);
        throw RuleFailed("hang", text);
      }
      process_.env.log.warn("{}", text.substr(0, text.find('\n')));
    }
    turn_loop();
    if (running_cpu().has_ticked) note_tick();
  }
}

void Computation::turn_loop() {
  if (loop_.needs_turns()) process_.memory->clear_common_breakpoints();
  loop_.turn(thread_.cpu);
}

bool Computation::is_loop_endless() {
  const auto is_shared = [this](const SpinLoop::Range& range) {
    return process_.futex_place(range.address).memory != process_.memory.get();
  };
  return std::ranges::none_of(loop_.ranges(), is_shared) && !can_others_wake(process_, thread_);
}

// The stack follows on further lines.
std::string Computation::describe(std::string_view what, std::string_view advice) const {
  std::string place = place_and_stack(process_, thread_.cpu);
  place.insert(std::min(place.find('\n'), place.size()), advice);
  return fmt::format("thread {} of `{}` {}{}", thread_.id, program_name(process_.started_with),
                     what, place);
}

}  // namespace piccolo::posix
