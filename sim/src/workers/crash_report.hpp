#pragma once

// Turns a run that crashed or hung into a violation with details.

#include <string>

#include "piccolo/sim/run_result.hpp"
#include "workers/worker_process.hpp"

namespace piccolo::sim {

// The data of a worker process that ended during a run.
struct WorkerDeath {
  explicit WorkerDeath(const WorkerProcess& worker);
  WorkerDeath() = default;

  int status = 0;  // of `waitpid`
  bool lost_socket = false;
  std::string errors;  // end of the run's standard error
  Duration virtual_time{0};
  std::uint64_t events = 0;
  std::string place;          // "process n2 on host h2"; empty if no process was being executed
  std::string log;            // its last lines
  std::vector<void*> frames;  // of the stack, innermost first
  std::string busy_thread;    // see `os::BusyThread`; empty if there is none
  bool is_polling = false;    // that thread
};

// "SIGSEGV", or "exit code 3"; `status` is that of `waitpid`.
std::string cause_of_death(int status);

// A violation of `crash`. The first line of the detail is the cause, with the line about it from
// standard error (of a sanitizer, an assertion or an exception; otherwise the last one), or else
// with the function that crashed. Then follow the position in the run, the last log lines, up to 4
// KiB of standard error, and the stack.
RunResult crashed_run(std::uint64_t seed, const WorkerDeath& death);

// A violation of `hang`, with the same details.
RunResult hanging_run(std::uint64_t seed, const WorkerDeath& death, Duration patience);
// An unfinished run, which was still advancing. It has the stack of its busiest thread.
RunResult slow_run(std::uint64_t seed, const WorkerDeath& death, Duration patience);

}  // namespace piccolo::sim
