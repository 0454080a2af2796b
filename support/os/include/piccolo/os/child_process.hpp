#pragma once

// Child processes. A failure to start one throws std::system_error.

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace piccolo::os {

// A program to start. Its standard input is /dev/null.
struct Command {
  static constexpr int inherit = -1;
  static constexpr int discard = -2;

  std::vector<std::string> arguments;  // the first is the name of the program
  std::string program = {};            // if empty, that name is looked up in PATH
  std::string directory = {};          // if empty, the current one
  int output = inherit;                // or a descriptor, which the caller still owns
  int errors = inherit;
  bool has_own_group = false;  // so that Ctrl-C does not reach it
};

// No child is left behind: the destructor kills and reaps it, and the kernel kills it when the
// thread that started it ends.
class ChildProcess {
 public:
  // Returns in both processes; in the child, with nothing. Flushes stdio first, so that buffered
  // output is not written twice.
  static std::optional<ChildProcess> fork();
  // Calls `work` in a fork, which then ends with exit code 0. An exception aborts it.
  explicit ChildProcess(const std::function<void()>& work);
  // Returns when the program runs. Safe in a process with several threads.
  explicit ChildProcess(const Command& command);
  ChildProcess(ChildProcess&& other) noexcept;
  ChildProcess& operator=(ChildProcess&& other) noexcept;
  ~ChildProcess();

  pid_t id() const noexcept { return id_; }
  // Does nothing after the child was reaped, because its id may belong to another process.
  void signal(int number) const noexcept;

  // These reap the child if it has ended.
  bool has_ended() noexcept;
  bool ends_within(std::chrono::milliseconds timeout) noexcept;
  int wait() noexcept;  // returns `status()`

  // As of `waitpid`. It is 0 before the end, and if this process ignores SIGCHLD.
  int status() const noexcept { return status_; }

 private:
  explicit ChildProcess(pid_t id) noexcept : id_(id), is_running_(true) {}
  void reap(int options) noexcept;

  pid_t id_ = -1;
  bool is_running_ = false;
  int status_ = 0;
};

struct CommandResult {
  int status = 0;  // as of `waitpid`
  std::string output;
};

// Runs a program to its end, and collects its standard output.
CommandResult run(Command command);

}  // namespace piccolo::os
