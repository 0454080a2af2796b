#pragma once

// A simulated process from its start to its end.

#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "files/controlling_terminal.hpp"
#include "files/descriptor_table.hpp"
#include "fs/context.hpp"
#include "fs/executable_file.hpp"
#include "image/elf_image.hpp"
#include "memory/address_space.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/task.hpp"
#include "process/async_files.hpp"
#include "process/futexes.hpp"
#include "process/identity.hpp"
#include "process/prepared_programs.hpp"
#include "process/signals.hpp"
#include "process/thread.hpp"
#include "process/timers.hpp"
#include "time/clocks.hpp"

namespace piccolo::posix {

class Process;
class ProcessCoverage;
class ProcessTable;
class ProcessTree;

using ThreadProgram = Task<void> (*)(Process*, Thread*);

// prctl(2).
struct ProcessOptions {
  ProcessOptions inherited() const noexcept { return {0, false, is_dumpable, has_no_huge_pages}; }

  int signal_at_end_of_parent = 0;
  bool is_subreaper = false;
  bool is_dumpable = true;
  bool has_no_huge_pages = false;
};

// The check lines that a filter has read from a pipe, one at a time, since it last wrote any.
struct HeldInput {
  std::string first;
  TimePoint since;
};

class Process {
 public:
  // The first one of a tree. It has no program yet.
  explicit Process(ProcessTree& of_tree);
  // A copy, as of fork(2). `shared` has the flags of clone(2).
  Process(const Process& forked_from, const Thread& thread, std::uint64_t shared);
  ~Process();
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  // Replaces the program, as execve(2). The process must have no other thread. Throws
  // std::runtime_error with the reason if the program cannot be loaded.
  void execute(Thread& thread, StartInfo program);
  // Whether the dynamic linker is at work. Constructors run afterwards; see `PreparedPrograms`.
  bool is_linking() const noexcept { return start_.after_linking != 0; }
  void finish_linking(Thread& thread);

  // ---- for system calls ----
  void exit(int code) noexcept { end((code & 0xff) << 8); }
  void end(int with_status) noexcept;  // as wait(2) reports it
  bool has_ended() const noexcept { return status_.has_value(); }
  int status() const noexcept { return status_.value_or(0); }
  // A copy of `creator`, which `ProcessTree::start` still has to start.
  Thread& add_thread(const Thread& creator);
  // At the end of a thread; destroys it.
  void remove(Thread& thread);
  // The part of execve(2) that gives up the old program. The process has no other thread.
  void leave_program(Thread& thread);
  Thread* find_thread(int thread) noexcept;
  std::list<Thread>& threads() noexcept { return threads_; }
  const std::list<Thread>& threads() const noexcept { return threads_; }
  Credentials& credentials() noexcept { return file_system.credentials; }
  const Credentials& credentials() const noexcept { return file_system.credentials; }
  // That of its main thread.
  const std::string& name() const noexcept;
  // For each mapping, once the program is linked. `file` can be null.
  void note_mapped(const MappedObject* file);
  // To the parent, if it was borrowed.
  void return_memory() noexcept;
  Scope& background() noexcept;
  FutexPlace futex_place(std::uint64_t address) const noexcept;
  // False if the program has no such memory.
  bool write(std::uint64_t to, std::span<const std::byte> bytes);
  bool read(std::span<std::byte> into, std::uint64_t from);
  template <class T>
  bool write_value(std::uint64_t to, const T& value) {
    return write(to, std::as_bytes(std::span(&value, 1)));
  }
  template <class T>
  std::optional<T> read_value(std::uint64_t from) {
    T value{};
    if (!read(std::as_writable_bytes(std::span(&value, 1)), from)) return std::nullopt;
    return value;
  }

  // ---- process_signals.cpp ----
  // To one thread, or to the process if `thread` is 0. Returns 1 if the signal was queued; 0 if it
  // is ignored, was already pending, or has ended the process; -ESRCH if there is no such thread;
  // -EAGAIN at RLIMIT_SIGPENDING. The signal 0 only asks for the thread.
  int send_signal(const siginfo_t& info, int thread = 0) noexcept;
  // From the kernel.
  void send_signal(int signal) noexcept;
  // As from the process itself, like SIGPIPE. False if there is no such thread.
  bool send_signal(int signal, int thread) noexcept;
  // With this process as its sender.
  siginfo_t own_signal(int signal, int code = SI_USER) const noexcept {
    return signal_from(id, credentials().user.real, signal, code);
  }
  // By its action, or because this is PID 1 of a container and has no handler.
  bool ignores(const siginfo_t& info) const noexcept;
  // Whether a signal ends the wait of the thread's call now.
  bool is_interrupted(const Thread& thread) const noexcept {
    return may_have_signal(thread) && thread.interruption != Interruption::none &&
           (is_stopping() || (thread.pending.set() & ~thread.blocked_signals) != 0 ||
            share_of(thread) != 0);
  }
  bool may_have_signal(const Thread& thread) const noexcept {
    return (thread.pending.set() | signals.pending.set()) != 0 || is_stopping();
  }
  // Removes the signal that the thread must act on now.
  std::optional<siginfo_t> next_signal(Thread& thread);
  // Removes one of these, even if it is blocked.
  std::optional<siginfo_t> take_signal(Thread& thread, SignalSet among);
  void discard_signals(SignalSet discarded) noexcept;
  // Wakes the threads that get the pending signals of the process, which depends on their masks.
  void wake_receivers() noexcept;
  // The process is stopped once each thread has set `Thread::is_stopped` and called
  // `check_stopped`.
  void stop(int signal) noexcept;
  void check_stopped() noexcept;
  bool is_stopping() const noexcept { return stop_signal_ != 0; }  // or stopped
  bool is_stopped() const noexcept { return is_stopped_; }

  ProcessTree& tree;
  ProcessTable& table;
  Env& env;
  Draws& random;
  const int id;
  int parent;
  int parent_thread = parent;
  int group = id;
  int session;
  int exit_signal = SIGCHLD;             // for the parent; 0: none
  std::optional<int> unreported_status;  // for wait(2): it has stopped or continued
  bool has_executed = false;             // it is no longer a copy of its parent
  bool has_sent_request = false;         // see `Executable::request_ended`
  bool has_slept = false;                // in a call with a deadline; for buffered_lines.hpp
  bool has_written_check = false;        // a line that begins with `@`
  int flushed_checks = 0;                // the most such lines in a write that ended with a newline
  bool has_gone_on = false;              // see `Executable::goes_on`
  int last_writer = 0;                   // a thread; 0 once it has gone on
  HeldInput held_input;
  int race_reporter = 0;    // a thread; see race_report.hpp
  std::string race_report;  // so far
  const TimePoint started_at = env.clock.now();
  ProcessOptions options;
  Identity identity;
  Clocks clocks{env};
  Timers timers{
      clocks, [this](const siginfo_t& info, int thread) { return send_signal(info, thread) > 0; }};
  std::shared_ptr<ControllingTerminal> terminal;
  std::shared_ptr<void> semaphore_undo;
  std::unique_ptr<CrashOrigin> last_panic;  // a fault that its handler has turned into a call
  StartInfo started_with;
  std::shared_ptr<AddressSpace> memory;
  // Null unless it has code that was built with `--coverage`. It must end before `memory` does.
  std::shared_ptr<ProcessCoverage> coverage;
  bool borrows_memory = false;  // the parent waits until it has its memory again (vfork(2))
  DescriptorTable files;
  AsyncQueues async_queues;
  Signals signals;
  FsContext file_system;
  ExecutableFile executable;              // set before `execute`
  bool can_be_prepared = false;           // see `PreparedPrograms`
  LinkInputs link_inputs;                 // as they were at the start
  std::vector<std::string> linked_files;  // that the linker has looked for
  WatchList children_changed;
  WatchList memory_returned;

 private:
  void take_credentials_of_program(const Thread& thread);
  void copy_prepared(Thread& thread, const PreparedProgram& prepared);
  void begin(Thread& thread, std::uint64_t random_at);
  void release_thread_memory(Thread& thread);
  void pass_children_on(const Thread& thread) noexcept;
  bool is_fatal_at_once(int signal, const Thread* receiver) const noexcept;
  std::size_t queued_signals() const noexcept;
  Thread* receiver_of(SignalSet signal) noexcept;
  // The pending signals of the process that this thread gets.
  SignalSet share_of(const Thread& thread) const noexcept;
  std::optional<siginfo_t> dequeue(SignalQueue& queue, SignalSet among);
  void continue_after_stop() noexcept;
  void report_to_parent(int new_status) noexcept;

  std::list<Thread> threads_;
  std::string name_after_main_thread_;
  int stop_signal_ = 0;
  bool is_stopped_ = false;
  StartState start_;  // of a program that is being linked
  std::optional<int> status_;
};

}  // namespace piccolo::posix
