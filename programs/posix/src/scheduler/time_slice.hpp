#pragma once

// Computing takes no virtual time, so a thread that never waits would stop the world. This charges
// a thread for the system calls that it makes without waiting, and charges more, the longer it goes
// on: so a polling loop ends, and takes few iterations for each virtual second.
// docs/internals/scheduler.md has the table.

#include <sys/syscall.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

#include "piccolo/core/time.hpp"

namespace piccolo::posix {

constexpr bool reads_clock(std::uint64_t call) noexcept {
  return call == SYS_clock_gettime || call == SYS_gettimeofday;
}

// Each is twice as long as the one before.
class GrowingPause {
 public:
  explicit GrowingPause(Duration first) noexcept : next_(first) {}
  Duration next() noexcept;

  static constexpr Duration longest = std::chrono::milliseconds(10);

 private:
  Duration next_;
};

// All times are those of the host's clock.
class TimeSlice {
 public:
  void begin_call(std::uint64_t call, TimePoint now) noexcept;
  // For how long the thread must pause; mostly 0.
  Duration end_call(std::uint64_t call, std::int64_t result, TimePoint now) noexcept;
  // The thread continues after a pause or a preemption, neither of which is a wait. It has used
  // the processor for `busy` of that time.
  void resume(TimePoint stopped_at, TimePoint now, Duration busy) noexcept;

  // A thread that polls may hold a lock at each of its calls, and so in each pause. It therefore
  // gets a turn now and then, in which it pauses elsewhere. Returns the number of the turn that is
  // due, or 0.
  std::uint32_t take_turn() noexcept { return calls_to_turn_ > 0 ? 0 : plan_next_turn(); }
  // Single steps are slow, and the threads of runtimes such as Erlang's often spin for a while
  // without any lock. So the turns that find no atomic instruction share an allowance of steps.
  // When that is used up, the next turn comes much later, even if the thread waits in between.
  std::size_t steps_for_turns() const noexcept { return steps_left_; }
  void end_turn(bool has_found_atomic, std::size_t steps_left) noexcept;
  bool is_polling() const noexcept { return turns_ > 0 || yields_ > yields_of_polling; }
  // The thread has stopped with `CpuStop::Reason::yields`, which counts as a whole slice.
  void add_pauses(TimePoint now) noexcept;

  // For `FastClock`: the result of `time_of_reading` for each next reading that needs no pause, in
  // nanoseconds.
  std::span<const std::uint16_t> next_readings(TimePoint now) const noexcept;
  // Instead of `begin_call` and `end_call` for so many of them.
  void add_readings(std::uint32_t count, TimePoint now) noexcept;

  // ---- for the current call ----
  Duration time_of_reading() const noexcept;
  Duration time_of_yield() const noexcept;
  // The thread pauses after the call, so that another thread gets a lock first.
  void give_way(Duration pause) noexcept { pause_after_call_ = pause; }
  // The call has waited for a contended lock, which does not end a series of `sched_yield`.
  void continue_yields(TimePoint now) noexcept { last_yield_ = now; }
  // `slack` is the timer slack, in nanoseconds.
  Duration time_of_sleep(Duration wanted, std::uint64_t slack) noexcept;

  Duration time_without_wait() const noexcept { return now_ - last_wait_; }
  // "; its last error was EMFILE from `accept`", if there was one since the last wait.
  std::string last_error() const;

 private:
  static constexpr Duration slice = std::chrono::microseconds(200);
  static constexpr std::uint64_t yields_of_polling = 1000;
  static constexpr std::size_t first_allowance = 256;  // single steps
  static constexpr std::int64_t calls_to_first_turn = 16'000;

  void note_time(TimePoint now, bool has_yielded = false) noexcept;
  std::uint32_t plan_next_turn() noexcept;

  TimePoint now_;  // at the end of the last call or pause
  TimePoint last_wait_;
  std::uint32_t calls_ = 0;  // in this slice
  GrowingPause pauses_{slice};
  std::uint64_t failed_call_ = 0;
  int error_ = 0;
  Duration pause_after_call_{0};

  unsigned used_allowances_ = 0;
  std::size_t steps_left_ = first_allowance;

  // Since its last wait other than `sched_yield`.
  std::uint32_t turns_ = 0;
  std::int64_t calls_to_turn_ = calls_to_first_turn;

  // What it has done in a row.
  std::uint64_t readings_ = 0;
  std::uint64_t yields_ = 0;
  TimePoint last_yield_;
  Duration last_nap_{0};
  std::uint32_t failures_ = 0;
  TimePoint last_failure_;
};

}  // namespace piccolo::posix
