#pragma once

// A program and the processes that it starts. They share a disk, and run in one environment. The
// tree lasts until all of them have ended.

#include <array>
#include <list>
#include <memory>
#include <optional>

#include "piccolo/posix/executable.hpp"
#include "process/process.hpp"
#include "process/process_table.hpp"
#include "process/result_file.hpp"

namespace piccolo::posix {

class ProcessTree {
 public:
  // `run_thread` is called for each thread, and returns when the thread has ended. `start`
  // counts the earlier trees of this environment, so that each gets different random numbers. The
  // first process exists from the start, without a program.
  ProcessTree(Env& environment, ThreadProgram run_thread, const Executable& with_settings,
              std::uint64_t start, FsContext with_file_system);
  ~ProcessTree();
  ProcessTree(const ProcessTree&) = delete;
  ProcessTree& operator=(const ProcessTree&) = delete;

  // Runs the program until all processes have ended. Returns the exit code of the first one. A
  // request to stop becomes the stop signal for each, or only for the first one of a container's
  // main program. Throws std::runtime_error if the program cannot be loaded, and rethrows the
  // exceptions of `run_thread`.
  Task<int> run(std::shared_ptr<const StartInfo> program);

  // ---- for system calls ----
  // A copy of the process with a copy of this thread. `shared` has the flags of clone(2).
  Process& fork(Process& parent, const Thread& thread, std::uint64_t shared);
  void start(Process& process, Thread& thread) { running_->spawn(run_thread_(&process, &thread)); }
  // For the last thread of a process; destroys the process.
  Task<void> end(Process* process);
  // The thread is about to write to this file. For `Executable::writes_output`.
  void note_write(Process& process, const Thread& thread, File& file) const;
  Process* find(int id) noexcept;
  std::list<Process>& processes() noexcept { return processes_; }
  bool is_first(const Process& process) const noexcept { return process.id == first_id_; }

  Env& env;
  const Executable& settings;
  const std::shared_ptr<ProcessTable> table;       // of the host
  const FsContext file_system;                     // of the first process
  const std::optional<std::uint64_t> random_seed;  // see `Executable::Steering`
  Draws random;
  std::optional<Scope> background;  // for what the kernel does while programs continue
  bool has_hit_process_limit = false;

 private:
  bool is_main() const noexcept { return settings.role != Executable::Role::guest; }
  void ask_to_stop() noexcept;
  void release_shared_locks() noexcept;

  const ThreadProgram run_thread_;
  Waiter supervisor_;  // waits for the end of the processes, and for the request to stop
  int first_id_ = 0;
  int first_status_ = 0;
  EarlierResults earlier_results_;
  std::shared_ptr<const Executable::ResultFiles::Reader> result_reader_;
  bool asked_to_stop_ = false;
  std::array<std::weak_ptr<Pipe>, 2> outputs_;  // other programs can open them through /proc
  std::list<Process> processes_;
  std::optional<Scope> running_;
};

}  // namespace piccolo::posix
