#pragma once

// Commands that run one seed use a separate process, so that the calling process can report a
// crash.

#include <functional>

#include "piccolo/os/child_process.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "workers/worker_record.hpp"

namespace piccolo::sim {

// `--no-fork`
void add_no_fork_flag(args::Command& command, bool& no_fork);

class CrashGuard {
 public:
  // Forks. The constructor returns in the new process, which then executes the command. The calling
  // process waits for it and ends with the same status. If the new process crashed, the constructor
  // also returns in the calling process. Does nothing if `fork` is false.
  //
  // The calling process first calls `gives_up`. If that returns true, the new process is killed,
  // and counts as crashed.
  CrashGuard(bool fork, const std::function<bool(os::ChildProcess&)>& gives_up);
  // After the destructor, the end of the process does not count as a crash of the run.
  ~CrashGuard();
  CrashGuard(const CrashGuard&) = delete;
  CrashGuard& operator=(const CrashGuard&) = delete;

  // Whether this is the calling process and the new one crashed or reached a limit. `status` is
  // that of `waitpid`.
  bool crashed() const noexcept { return crashed_; }
  int status() const noexcept { return status_; }

 private:
  SharedRecord record_;  // its `run` is 0 while the new process executes the command
  int status_ = 0;
  bool crashed_ = false;
};

}  // namespace piccolo::sim
