#pragma once

// The parent's side of a forked worker process: a socket for messages, the worker's record, and its
// standard error.

#include <csignal>
#include <functional>
#include <string>
#include <string_view>

#include "piccolo/os/child_process.hpp"
#include "piccolo/os/file_descriptor.hpp"
#include "workers/worker_record.hpp"

namespace piccolo::sim {

// Returns false if the other end is closed.
bool send_all(int socket, std::string_view bytes) noexcept;

// While this object exists, `waitpid` returns the status of child processes, even if the program
// ignores SIGCHLD.
class ChildSignal {
 public:
  ChildSignal();
  ~ChildSignal() { sigaction(SIGCHLD, &before_, nullptr); }
  ChildSignal(const ChildSignal&) = delete;
  ChildSignal& operator=(const ChildSignal&) = delete;

 private:
  struct sigaction before_{};
};

class WorkerProcess {
 public:
  // Forks. The new process calls `work` with its end of the socket, and ends when `work` returns or
  // when the thread that created it ends. Throws `std::system_error`.
  using Work = std::function<void(int socket, WorkerRecord& record, RunWatch& watch)>;
  explicit WorkerProcess(const Work& work);
  // Kills the process if it still runs, with all its checkpoints. In a build with `--coverage`, it
  // first gets some seconds to end by itself.
  ~WorkerProcess();
  WorkerProcess(const WorkerProcess&) = delete;
  WorkerProcess& operator=(const WorkerProcess&) = delete;

  const WorkerRecord& record() const noexcept { return *record_; }
  // The record gets the answer. The question lasts until the end of the current run.
  void ask_for_busy_thread() const noexcept { record_->busy_thread.is_wanted = true; }
  // Of all its processes. Nothing if the one that runs has just ended.
  std::optional<Duration> cpu_time() const noexcept;
  bool is_sleeping() const;
  // For `poll`.
  int socket() const noexcept { return socket_.get(); }
  // Whether `receive` has seen that the process closed its socket. It may still run.
  bool hung_up() const noexcept { return hung_up_; }
  void send(std::string_view bytes) const { send_all(socket_.get(), bytes); }
  // Appends the available data, without waiting.
  void receive(std::string& to);

  // The end of its standard error since its last call of `take_errors`.
  std::string errors() const;
  // Frees the memory of older output.
  void trim_errors() const;

  // For another worker, which has inherited them and needs the numbers for its own files.
  void close_descriptors() noexcept {
    socket_ = {};
    errors_ = {};
  }

  // Whether it has ended. `status` is that of `waitpid`.
  bool dead() noexcept { return process_.has_ended(); }
  int status() const noexcept { return process_.status(); }
  // For the process that executes the runs. If it ends, all others follow.
  void signal(int number) const;
  void kill() const noexcept { process_.signal(SIGKILL); }

 private:
  pid_t running() const noexcept;
  os::ChildProcess start(const Work& work);
  [[noreturn]] void be_the_worker(const Work& work, int socket);

  SharedRecord record_;
  os::FileDescriptor socket_;
  os::FileDescriptor errors_;  // a file in memory
  bool hung_up_ = false;
  os::ChildProcess process_;  // last, because the child uses the members above
};

// Called in a worker: returns its standard error and clears it.
std::string take_errors();
std::string peek_errors();  // does not clear it

// Called in a worker whose runner needs it no longer.
[[noreturn]] void end_worker() noexcept;

// Ends this process as another one has ended. `status` is that of `waitpid`.
[[noreturn]] void end_with_status(int status) noexcept;

}  // namespace piccolo::sim
