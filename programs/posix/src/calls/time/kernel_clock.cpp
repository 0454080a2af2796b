#include "calls/time/kernel_clock.hpp"

#include <ctime>

#include "process/process_table.hpp"

namespace piccolo::posix {
namespace {

KernelClock clock_of_process(const Process& process, TimerClock::Kind kind) noexcept {
  return {{kind, 0}, KernelClock::Use::any, false, &process.timers.used(), &process};
}

KernelClock clock_of_thread(const Process& process, const Thread& thread,
                            TimerClock::Kind kind) noexcept {
  return {{kind, thread.id}, KernelClock::Use::any, false, &thread.cpu_time, &process};
}

// The ids of clock_getcpuclockid(3) and pthread_getcpuclockid(3): the complement of a process or
// thread id, a bit that says which of these it is, and two bits for the kind of time.
std::optional<KernelClock> find_clock_of_task(const Call& call, int id) noexcept {
  constexpr int user_time = 1;
  constexpr int exact_time = 2;
  constexpr int of_descriptor = 3;
  const int task = ~(id >> 3);
  const int which = id & 3;
  if (which == of_descriptor) return std::nullopt;
  const auto kind = which == user_time ? TimerClock::Kind::user_cpu : TimerClock::Kind::cpu;
  std::optional<KernelClock> found;
  if ((id & 4) != 0) {
    for (const Thread& each : call.process.threads()) {
      if (each.id == (task == 0 ? call.thread.id : task))
        found = clock_of_thread(call.process, each, kind);
    }
  } else if (task == 0 || task == call.thread.id) {
    found = clock_of_process(call.process, kind);
  } else if (const Process* const other = call.process.table.find(task)) {
    found = clock_of_process(*other, kind);
  }
  if (found) found->is_coarse = which != exact_time;
  return found;
}

}  // namespace

std::optional<KernelClock> find_clock(const Call& call, int id) noexcept {
  using Use = KernelClock::Use;
  constexpr TimerClock wall{TimerClock::Kind::wall, 0};
  constexpr TimerClock monotonic{TimerClock::Kind::monotonic, 0};
  constexpr TimerClock boot{TimerClock::Kind::boot, 0};
  switch (id) {
    case CLOCK_REALTIME:
    case CLOCK_TAI:  // nobody has told the kernel of leap seconds
      return KernelClock{wall};
    case CLOCK_MONOTONIC:
      return KernelClock{monotonic};
    case CLOCK_BOOTTIME:
      return KernelClock{boot};
    case CLOCK_MONOTONIC_RAW:
      return KernelClock{monotonic, Use::read_only};
    case CLOCK_REALTIME_COARSE:
      return KernelClock{wall, Use::read_only, true};
    case CLOCK_MONOTONIC_COARSE:
      return KernelClock{monotonic, Use::read_only, true};
    case CLOCK_REALTIME_ALARM:
      return KernelClock{wall, Use::alarm};
    case CLOCK_BOOTTIME_ALARM:
      return KernelClock{boot, Use::alarm};
    case CLOCK_PROCESS_CPUTIME_ID:
      return clock_of_process(call.process, TimerClock::Kind::cpu);
    case CLOCK_THREAD_CPUTIME_ID:
      return clock_of_thread(call.process, call.thread, TimerClock::Kind::cpu);
    default:
      return id < 0 ? find_clock_of_task(call, id) : std::nullopt;
  }
}

}  // namespace piccolo::posix
