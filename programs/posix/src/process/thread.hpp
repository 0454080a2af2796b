#pragma once

// A thread of a simulated process. It runs as a fiber of the process's environment.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "files/file.hpp"
#include "machine/cpu.hpp"
#include "piccolo/core/task.hpp"
#include "process/futexes.hpp"
#include "process/identity.hpp"
#include "process/signal_stack.hpp"
#include "process/signals.hpp"
#include "process/timers.hpp"
#include "process/waiter.hpp"
#include "time/clocks.hpp"

namespace piccolo::posix {

class TimeSlice;

inline constexpr std::uint64_t end_of_user_addresses = 0x7fff'ffff'f000;

// What a signal handler does to a call that waits.
enum class Interruption : std::uint8_t {
  usual,     // it is restarted with SA_RESTART, unless it has a timeout or its row says otherwise
  fails,     // with EINTR
  restarts,  // also without SA_RESTART
  none,      // the handler runs after the call
};

// Memory of a thread that the kernel looks after.
struct RegisteredMemory {
  std::uint64_t robust_list = 0;
  std::uint64_t rseq = 0;
  std::uint32_t rseq_signature = 0;
};

// prctl(2). New threads and processes inherit these.
struct ThreadOptions {
  bool has_no_new_privileges = false;
  bool keeps_capabilities = false;
  int machine_check_policy = 2;  // PR_MCE_KILL_DEFAULT
  std::uint64_t timer_slack = 50'000;
  std::uint64_t default_timer_slack = 50'000;
};

// A signal that may be the beginning of a crash, and the state that it has interrupted.
struct CrashOrigin {
  int signal = 0;
  std::optional<std::uint64_t> address;  // of a fault
  CpuState cpu;
  std::uint64_t frame = 0;  // of its handler; 0 after that has returned
  SignalStack stack;
  TimePoint time;
};

class Thread final : public Waiter {
 public:
  static constexpr std::size_t longest_name = 15;

  // `clocks` must outlive the thread.
  Thread(const Clocks& clocks, int number) noexcept
      : Waiter(clocks.clock()), id(number), clocks_(clocks) {}

  // ---- for system calls that cannot complete yet; they are made again afterwards ----
  void begin_call() noexcept {
    deadline_.reset();
    is_repeated = false;
    written = 0;
    interruption = Interruption::usual;
  }
  // The time at which a wait of the current call must end. Stays the same when the call is
  // repeated.
  TimePoint deadline_after(Duration patience) {
    if (!deadline_)
      deadline_ = patience.count() > 0 ? saturating_add(clocks_.now(), patience) : clock().now();
    return *deadline_;
  }
  // For a time on the wall clock, which moves when that steps.
  void set_deadline(TimePoint at) noexcept { deadline_ = at; }
  // Must the current call go on waiting? Without a time, it waits forever.
  bool wait_at_most(std::optional<Duration> patience) {
    if (!patience) return true;
    const TimePoint end = deadline_after(*patience);
    if (deadline_passed()) return false;
    wait_until(end);
    return true;
  }
  // Blocks other signals until the current call ends.
  void block_during_call(SignalSet signals) noexcept {
    if (!blocked_after_call) blocked_after_call = blocked_signals;
    blocked_signals = signals & ~unblockable_signals;
  }
  void end_call() noexcept {
    if (blocked_after_call) blocked_signals = *blocked_after_call;
    blocked_after_call.reset();
    awaited_signals = 0;
  }
  bool has_deadline() const noexcept { return deadline_.has_value(); }
  bool deadline_passed() const noexcept { return deadline_ && clock().now() >= *deadline_; }

  // Those that it would take now.
  SignalSet accepted_signals() const noexcept {
    return ended ? 0 : ~blocked_signals | awaited_signals;
  }

  // ---- for clone and exec ----
  void inherit_from(const Thread& creator) {
    cpu = creator.cpu;
    cpu.rax = 0;
    name = creator.name;
    blocked_signals = creator.blocked_signals;
    scheduling = creator.scheduling.inherited();
    options = creator.options;
    options.default_timer_slack = options.timer_slack;
  }
  void name_after(std::string_view path) { name = path.substr(path.rfind('/') + 1, longest_name); }
  void restart() {
    cpu = {};
    clear_at_end = 0;
    registered = {};
    signal_stack = {};
    crash_origin.reset();
    options.keeps_capabilities = false;
  }

  int id;
  std::string name;
  CpuState cpu;
  Scheduling scheduling;
  CpuTime cpu_time;
  ThreadOptions options;
  TimeSlice* time_slice = nullptr;  // while its fiber runs
  // For random choices. Unlike its id, it depends only on its ancestors.
  std::uint64_t lineage = 0;
  std::uint64_t clones = 0;
  std::uint64_t clear_at_end = 0;  // see CLONE_CHILD_CLEARTID in clone(2)
  RegisteredMemory registered;
  bool ended = false;
  bool is_stopped = false;  // it waits for SIGCONT

  // ---- the current call ----
  std::optional<Task<std::int64_t>> rest_of_call;
  std::vector<std::pair<int, FilePtr>> held_files;  // see `Call::file`
  bool is_repeated = false;                         // it has already waited
  bool repeats_call = false;  // a signal has interrupted it, and it is still in the registers
  Interruption interruption = Interruption::usual;
  std::uint64_t written = 0;  // bytes, which become the result if a signal interrupts the call
  int started_child = 0;      // that the thread waits for (vfork(2))
  FutexWait futex;
  Overtaking overtaking;
  std::shared_ptr<void> wait_state;  // what a handler keeps while it waits; it knows the type

  // ---- signals ----
  SignalSet blocked_signals = 0;
  std::optional<SignalSet> blocked_after_call;
  SignalSet awaited_signals = 0;  // in rt_sigtimedwait(2)
  SignalQueue pending;            // for this thread only
  SignalStack signal_stack;
  CpuFault last_fault;
  std::unique_ptr<CrashOrigin> crash_origin;

 private:
  const Clocks& clocks_;
  std::optional<TimePoint> deadline_;
};

}  // namespace piccolo::posix
