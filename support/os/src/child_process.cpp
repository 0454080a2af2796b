#include "piccolo/os/child_process.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <system_error>
#include <thread>
#include <utility>

#include "piccolo/os/descriptor_io.hpp"

namespace piccolo::os {
namespace {

pid_t fork_tied_to_parent() {
  const pid_t parent = ::getpid();
  const pid_t id = ::fork();
  if (id < 0) throw_errno("cannot start a process");
  if (id > 0) return id;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(0);
  return 0;
}

[[noreturn]] void work_and_exit(const std::function<void()>& work) noexcept {
  work();
  ::_exit(0);
}

// A copy that is not a standard stream. A parent that has closed one gets its number from `open`.
int above_streams(int descriptor) noexcept {
  return ::fcntl(descriptor, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
}

bool redirect_streams(const Command& command) noexcept {
  const int null = ::open("/dev/null", O_RDWR | O_CLOEXEC);
  std::array sources{Command::discard, command.output, command.errors};
  for (int& source : sources) {
    if (source == Command::inherit) continue;
    source = above_streams(source == Command::discard ? null : source);
    if (source < 0) return false;
  }
  int stream = STDIN_FILENO;
  for (const int source : sources) {
    if (source != Command::inherit && ::dup2(source, stream) < 0) return false;
    ++stream;
  }
  return true;
}

// In the child, which must not allocate: another thread may have held the lock of the heap.
[[noreturn]] void execute(const Command& command, const char* program, char* const* arguments,
                          int failures) noexcept {
  const int report = above_streams(failures);
  const bool is_ready = redirect_streams(command) &&
                        (!command.has_own_group || ::setpgid(0, 0) == 0) &&
                        (command.directory.empty() || ::chdir(command.directory.c_str()) == 0);
  if (is_ready) ::execvp(program, arguments);
  const int error = errno;
  static_cast<void>(!::write(report, &error, sizeof error));
  ::_exit(127);
}

}  // namespace

std::optional<ChildProcess> ChildProcess::fork() {
  static_cast<void>(std::fflush(nullptr));
  const pid_t id = fork_tied_to_parent();
  if (id == 0) return std::nullopt;
  return ChildProcess(id);
}

ChildProcess::ChildProcess(const std::function<void()>& work) {
  std::optional<ChildProcess> child = fork();
  if (!child) work_and_exit(work);
  *this = std::move(*child);
}

ChildProcess::ChildProcess(const Command& command) {
  std::vector<std::string> arguments = command.arguments;
  std::vector<char*> pointers;
  pointers.reserve(arguments.size() + 1);
  for (std::string& argument : arguments) pointers.push_back(argument.data());
  pointers.push_back(nullptr);
  const std::string& program = command.program.empty() ? arguments.at(0) : command.program;
  Pipe failures = make_pipe();
  const pid_t id = fork_tied_to_parent();
  if (id == 0) execute(command, program.c_str(), pointers.data(), failures.writer.get());
  ChildProcess child(id);
  const std::string failure = drain(failures);
  if (int error = 0; failure.size() == sizeof error) {
    std::memcpy(&error, failure.data(), sizeof error);
    throw std::system_error(error, std::generic_category(), "cannot start " + program);
  }
  *this = std::move(child);
}

ChildProcess::ChildProcess(ChildProcess&& other) noexcept
    : id_(other.id_),
      is_running_(std::exchange(other.is_running_, false)),
      status_(other.status_) {}

ChildProcess& ChildProcess::operator=(ChildProcess&& other) noexcept {
  ChildProcess taken(std::move(other));
  std::swap(id_, taken.id_);
  std::swap(is_running_, taken.is_running_);
  std::swap(status_, taken.status_);
  return *this;
}

ChildProcess::~ChildProcess() {
  signal(SIGKILL);
  reap(0);
}

void ChildProcess::signal(int number) const noexcept {
  if (is_running_) ::kill(id_, number);
}

bool ChildProcess::has_ended() noexcept {
  reap(WNOHANG);
  return !is_running_;
}

bool ChildProcess::ends_within(std::chrono::milliseconds timeout) noexcept {
  using Clock = std::chrono::steady_clock;
  // It polls, because containers may refuse `pidfd_open`.
  const Clock::time_point deadline = Clock::now() + timeout;
  while (!has_ended() && Clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  return has_ended();
}

int ChildProcess::wait() noexcept {
  reap(0);
  return status_;
}

void ChildProcess::reap(int options) noexcept {
  if (!is_running_) return;
  is_running_ = again_if_interrupted([&] { return ::waitpid(id_, &status_, options); }) == 0;
}

CommandResult run(Command command) {
  Pipe output = make_pipe();
  command.output = output.writer.get();
  ChildProcess child(command);
  std::string text = drain(output);
  return {child.wait(), std::move(text)};
}

}  // namespace piccolo::os
