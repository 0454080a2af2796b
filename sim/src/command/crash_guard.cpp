#include "command/crash_guard.hpp"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <system_error>

#include "campaign/worker_process.hpp"

namespace piccolo::sim {
namespace {

// Other signals, for example from Ctrl-C or a closed pipe, are not caused by the run.
bool is_crash(int signal) {
  constexpr std::array crashes{SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGSYS};
  return std::ranges::find(crashes, signal) != crashes.end();
}

[[noreturn]] void end_likewise(int status) {
  if (!WIFSIGNALED(status)) std::_Exit(WEXITSTATUS(status));
  static_cast<void>(std::signal(WTERMSIG(status), SIG_DFL));
  static_cast<void>(std::raise(WTERMSIG(status)));
  std::_Exit(128 + WTERMSIG(status));
}

}  // namespace

void add_no_fork_flag(CLI::App& command, bool& no_fork) {
  command.add_flag("--no-fork", no_fork,
                   "Run in this process instead of forking workers, for debuggers");
}

CrashGuard::CrashGuard(bool fork) {
  if (!fork) return;
  const ChildSignal child_signal;
  static_cast<void>(std::fflush(nullptr));
  record_->run = 0;
  const pid_t parent = getpid();
  const pid_t process = ::fork();
  if (process == -1) throw std::system_error(errno, std::generic_category(), "fork");
  if (process > 0) {
    wait_for(process);
    return;
  }
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) std::_Exit(0);
}

CrashGuard::~CrashGuard() { record_->run = WorkerRecord::none; }

void CrashGuard::wait_for(int process) {
  while (waitpid(process, &status_, 0) == -1 && errno == EINTR) continue;
  crashed_ = WIFSIGNALED(status_) ? is_crash(WTERMSIG(status_)) : record_->run == 0;
  if (!crashed_) end_likewise(status_);
}

}  // namespace piccolo::sim
