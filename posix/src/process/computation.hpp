#pragma once

// Runs a thread between its system calls.
//
// Only one thread runs at a time, and computing takes no virtual time. So a thread that waits for
// memory to change must be recognised and made to sleep, or nothing else would ever happen.

#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>

#include "machine/cpu.hpp"
#include "machine/guard.hpp"
#include "machine/spin_loop.hpp"
#include "memory/machine_limits.hpp"
#include "piccolo/core/task.hpp"
#include "process/process.hpp"
#include "process/process_table.hpp"

namespace piccolo::posix {

// The pauses of a thread that keeps busy. Each is twice as long as the one before, so that a
// program in an endless loop does not slow down the run.
class GrowingPause {
 public:
  static constexpr Duration longest = std::chrono::milliseconds(10);

  explicit GrowingPause(Duration first) noexcept : next_(first) {}
  Duration next() noexcept;

 private:
  Duration next_;
};

// Lets the thread sleep for a time that counts as processor time. Returns early if something wakes
// the thread, or if its process ends.
Task<void> pause_thread(Process* process, Thread* thread, Duration time);

// Throws std::runtime_error if this is longer than `Executable::busy_max`.
void check_busy_time(const Process& process, const Thread& thread, Duration time,
                     std::string_view detail);

class Computation {
 public:
  Computation(Process& process, Thread& thread) noexcept : process_(process), thread_(thread) {}

  // Continues the thread until it makes a system call, has a fault, yields or spins. Where it stops
  // does not depend on real time. The result means nothing if the OOM killer has ended the process.
  CpuStop run() {
    process_.memory->move_in();
    const AddressSpace::Account& account = process_.memory->account;
    if (account.granted != 0 || !account.is_open) process_.table.memory.update(process_);
    CpuStop stop = has_spun_ ? search_at_once() : run_until_call(thread_.cpu);
    if (stop.reason == CpuStop::Reason::stalled) stop = run_long();
    // A prepared program takes no time to link, and no other thread runs meanwhile.
    while (stop.reason == CpuStop::Reason::yields && process_.is_linking() &&
           process_.threads().size() == 1) {
      stop = run_long();
    }
    if (stop.reason == CpuStop::Reason::yields) stop = search_after_yield();
    if (stop.reason != CpuStop::Reason::yields) yields_ = 0;
    check_limits();
    return stop;
  }
  // Call it after the thread has yielded or begun to spin. Returns when it should continue, or act
  // on a signal. Throws RuleFailed with the rule `hang` if nothing can end the loop.
  Task<void> let_others_run(CpuStop::Reason reason);

 private:
  static constexpr Duration first_pause = std::chrono::microseconds(1);

  void check_limits() {
    if (RunningCpu& cpu = running_cpu(); cpu.has_ticked) {
      cpu.has_ticked = false;
      watch_real_memory();
    }
    if (reached_limit != MachineLimit::none) report_reached_limit();
    process_.table.memory.enforce(process_);
  }
  CpuStop search_at_once();
  CpuStop search_after_yield();
  CpuStop run_long();
  Task<void> wait_for_memory();
  bool is_loop_endless();
  std::string describe(std::string_view what) const;

  Process& process_;
  Thread& thread_;
  SpinLoop loop_;
  bool has_spun_ = false;
  std::size_t yields_ = 0;  // in a row
  GrowingPause pauses_{first_pause};
};

}  // namespace piccolo::posix
