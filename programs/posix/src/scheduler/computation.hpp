#pragma once

// Runs a thread between its system calls, and takes the processor from it when it is preempted, has
// used up its time slice, or spins.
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
#include "piccolo/posix/executable.hpp"
#include "process/process.hpp"
#include "process/process_table.hpp"
#include "scheduler/preemptor.hpp"
#include "scheduler/time_slice.hpp"

namespace piccolo::posix {

class Computation {
 public:
  Computation(Process& process, Thread& thread);
  Computation(const Computation&) = delete;
  Computation& operator=(const Computation&) = delete;

  // Continues the thread until it makes a system call, has a fault, yields, spins or is preempted.
  // Where it stops does not depend on real time. The result means nothing if the OOM killer has
  // ended the process.
  CpuStop run();
  // These return whether the thread must stop before or after its system call.
  bool begin_call(std::uint64_t call);
  bool end_call(std::uint64_t call, std::int64_t result);

  // Call it after one of these has stopped the thread. Returns when it should continue, or act on a
  // signal. Throws RuleFailed with the rule `hang` if nothing can end a loop.
  Task<void> let_others_run(CpuStop::Reason reason);

 private:
  static constexpr Duration first_pause = std::chrono::microseconds(1);

  void check_limits() {
    if (running_cpu().has_ticked) note_tick();
    if (reached_limit != MachineLimit::none) report_reached_limit();
    process_.table.memory.enforce(process_);
  }
  void note_tick();
  void offer_readings();
  void count_readings();
  CpuStop run_to_stop();
  CpuStop run_turn(std::uint32_t number);
  CpuStop search(std::size_t most);
  CpuStop search_at_once();
  CpuStop search_after_yield();
  CpuStop run_long();
  void note_long_run(Duration used);
  Task<Duration> pause(Duration time);
  Task<void> wait_for_memory();
  void turn_loop();
  void check_busy_time(Duration time, std::string_view detail) const;
  bool is_loop_endless();
  std::string describe(std::string_view what, std::string_view advice = {}) const;

  Process& process_;
  Thread& thread_;
  Executable::Steering* const steering_;  // can be null
  Preemptor preemptor_;
  TimeSlice slice_;
  const std::uint16_t* first_step_ = nullptr;  // of `FastClock`, when it was offered
  bool is_preempted_ = false;
  Duration end_of_slice_{0};  // the pause that is due
  SpinLoop loop_;
  bool has_spun_ = false;
  // These two are about the time since its last system call other than futex(2).
  bool is_spinning_ = false;
  std::size_t spins_with_locks_ = 0;  // how often in a row it was found in a loop that may lock
  GrowingPause pauses_of_loop_{first_pause};
  std::uint64_t ticks_ = 0;  // for `os::BusyThread`
  std::size_t yields_ = 0;   // in a row
  GrowingPause pauses_{first_pause};
};

}  // namespace piccolo::posix
