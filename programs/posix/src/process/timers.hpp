#pragma once

// The processor time of a process, and its timers that send signals: setitimer(2) and
// timer_create(2).
//
// Computing takes no virtual time, so processor time is an account: each system call costs a fixed
// amount, and a thread that never waits is charged for the pauses that it is made to take.

#include <sys/resource.h>

#include <array>
#include <csignal>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "time/clocks.hpp"
#include "time/interval_timer.hpp"

namespace piccolo::posix {

struct CpuTime {
  Duration user{0};
  Duration system{0};

  Duration total() const noexcept { return user + system; }
  CpuTime& operator+=(const CpuTime& other) noexcept {
    user += other.user;
    system += other.system;
    return *this;
  }
};

inline constexpr CpuTime cost_of_call{Duration(100), Duration(100)};

// For getrusage(2) and wait4(2).
rusage to_rusage(const CpuTime& used) noexcept;

// What a timer measures.
struct TimerClock {
  enum class Kind : std::uint8_t { monotonic, wall, cpu, user_cpu, boot };
  Kind kind = Kind::monotonic;
  int thread = 0;  // whose processor time; 0: that of the process

  bool is_cpu() const noexcept { return kind == Kind::cpu || kind == Kind::user_cpu; }
  ClockBase base() const noexcept {
    if (kind == Kind::boot) return ClockBase::boot;
    return kind == Kind::wall ? ClockBase::wall : ClockBase::monotonic;
  }
};

// Queues a signal for a thread, or for the process if `thread` is 0. False if it was discarded:
// it is ignored, or there is no such thread.
using SendTimerSignal = std::function<bool(const siginfo_t& info, int thread)>;

// One timer. At most one of its signals is pending; further expirations are overruns.
class ProcessTimer final : private IntervalTimer {
 public:
  // Sends `info` to `thread`, or nothing if its signal is 0. `send` must outlive the timer.
  ProcessTimer(const Clocks& clocks, TimerClock on_clock, const siginfo_t& info, int thread,
               const SendTimerSignal& send) noexcept;

  // For a clock of processor time, the value always counts from now.
  void set(const TimerSetting& setting, bool is_absolute);
  TimerSetting get() const noexcept;
  int overruns() const noexcept { return overruns_; }  // of the last signal that was taken
  const TimerClock& clock() const noexcept { return clock_; }

 private:
  friend class Timers;
  void expired() noexcept override;
  void count(int thread, const CpuTime& used);
  void signal_taken();

  TimerClock clock_;
  siginfo_t info_;
  int thread_;
  const SendTimerSignal& send_;
  TimerSetting cpu_;  // for a clock of processor time; the value is what is left
  std::uint64_t cpu_expirations_ = 0;
  bool is_pending_ = false;
  int overruns_ = 0;
};

// A forked process starts with new ones.
class Timers {
 public:
  Timers(const Clocks& clocks, SendTimerSignal send);
  Timers(const Timers&) = delete;
  Timers& operator=(const Timers&) = delete;

  // ---- processor time ----
  // Adds to the time of the process and to `of_thread`, and may send signals.
  void charge(int thread, CpuTime& of_thread, const CpuTime& used) {
    of_thread += used;
    used_ += used;
    if (watches_cpu_) count(thread, used);
  }
  bool watches_cpu() const noexcept { return watches_cpu_; }  // with a timer or a limit
  const CpuTime& used() const noexcept { return used_; }
  // Including the children that it has waited for. This is what wait4(2) reports of a child.
  CpuTime used_with_children() const noexcept { return CpuTime(used_) += children; }
  // RLIMIT_CPU: SIGXCPU each second from the soft limit on, SIGKILL at the hard one.
  void limit_cpu(const rlimit& seconds) noexcept;

  // ---- timers ----
  // `which` is ITIMER_REAL, ITIMER_VIRTUAL or ITIMER_PROF.
  ProcessTimer& interval_timer(int which);
  // The id of the new timer. `info` gets it as its si_timerid, and also as its value if
  // `value_is_id`.
  int create(TimerClock clock, siginfo_t info, int thread, bool value_is_id);
  ProcessTimer* find(int id) noexcept;
  bool remove(int id) noexcept { return created_.erase(id) > 0; }
  std::size_t created() const noexcept { return created_.size(); }
  // execve(2) deletes the timers of `create`, and keeps the others.
  void exec() noexcept { created_.clear(); }
  // Whether a timer can send a signal while all threads wait.
  bool can_wake() const noexcept;
  // Call it for each signal that leaves a queue of the process or of a thread, also if it is
  // discarded. Lets its timer continue, and sets si_overrun.
  void signal_taken(siginfo_t& info);

  CpuTime children;  // that it has waited for, with their children

 private:
  void count(int thread, const CpuTime& used);

  Clocks clocks_;
  SendTimerSignal send_;
  CpuTime used_;
  bool watches_cpu_ = false;
  rlimit cpu_limit_{RLIM_INFINITY, RLIM_INFINITY};
  std::array<std::unique_ptr<ProcessTimer>, 3> interval_timers_;
  std::map<int, ProcessTimer> created_;
  int next_id_ = 0;
};

}  // namespace piccolo::posix
