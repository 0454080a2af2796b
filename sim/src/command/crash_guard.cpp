#include "command/crash_guard.hpp"

#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <optional>

#include "piccolo/os/base_tree.hpp"
#include "results/simulator_limits.hpp"
#include "workers/worker_process.hpp"

namespace piccolo::sim {
namespace {

// Other signals, for example from Ctrl-C or a closed pipe, are not caused by the run.
bool is_crash(int signal) {
  constexpr std::array crashes{SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGSYS};
  return std::ranges::find(crashes, signal) != crashes.end();
}

}  // namespace

void add_no_fork_flag(args::Command& command, bool& no_fork) {
  command.add_flag("--no-fork", no_fork,
                   "Run in this process instead of forking workers, for debuggers");
}

CrashGuard::CrashGuard(bool fork, const std::function<bool(os::ChildProcess&)>& gives_up) {
  if (!fork) return;
  const ChildSignal child_signal;
  record_->run = 0;
  std::optional<os::ChildProcess> child = os::ChildProcess::fork();
  if (!child) return;
  crashed_ = gives_up(*child);
  if (crashed_) return;
  status_ = child->wait();
  crashed_ = WIFSIGNALED(status_)
                 ? is_crash(WTERMSIG(status_)) || limit_behind_status(status_).has_value()
                 : record_->run == 0;
  if (crashed_) return;
  os::use_tree(nullptr);  // removes its temporary files
  end_with_status(status_);
}

CrashGuard::~CrashGuard() { record_->run = WorkerRecord::none; }

}  // namespace piccolo::sim
