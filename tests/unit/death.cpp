#include "death.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

#include "piccolo/os/child_process.hpp"
#include "piccolo/os/descriptor_io.hpp"

namespace piccolo::test {

std::string abort_message(const std::function<void()>& action) {
  os::Pipe errors = os::make_pipe();
  os::ChildProcess child([&] {
    // Otherwise Catch2 and the sanitizers handle the signal.
    static_cast<void>(std::signal(SIGABRT, SIG_DFL));
    static_cast<void>(dup2(errors.writer.get(), STDERR_FILENO));
    action();
  });
  std::string text = os::drain(errors);
  const int status = child.wait();
  if (WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT) return text;
  return "did not abort, wait status " + std::to_string(status) + ": " + text;
}

}  // namespace piccolo::test
