#pragma once

// The processes of a host, whichever program they belong to. It lasts until the host reboots.

#include <csignal>
#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "files/file.hpp"
#include "files/watch_list.hpp"
#include "fs/credentials.hpp"
#include "process/futexes.hpp"
#include "process/host_memory.hpp"
#include "process/timers.hpp"

namespace piccolo::posix {

class Process;
class Thread;

// The parent of orphans. It belongs to root and has no `Process`, unless it is the main program of
// a container.
inline constexpr int init_id = 1;

// A process that has ended, and whose parent has not waited for it yet.
struct Zombie {
  int id = 0;
  int parent = 0;
  int parent_thread = 0;
  int group = 0;
  int session = 0;
  int status = 0;  // as wait(2) reports it
  int exit_signal = 0;
  CpuTime used;  // with its children
  std::string name;
  bool has_executed = false;
  Credentials credentials;
};

struct ThreadOfHost {
  Process* process = nullptr;
  Thread* thread = nullptr;
};

// What SIGCHLD and waitid(2) tell about a status of wait(2).
siginfo_t child_signal(int child, uid_t user, int status, const CpuTime& used) noexcept;

class ProcessTable {
 public:
  // For a process or a thread.
  int next_id() noexcept;
  int last_id() const noexcept { return last_id_; }

  // These do not find zombies.
  Process* find(int id) const noexcept;
  ThreadOfHost find_thread(int id) const noexcept;
  const std::map<int, Process*>& processes() const noexcept { return processes_; }
  const std::map<int, Zombie>& zombies() const noexcept { return zombies_; }
  // Whether it is the id of an init without a `Process`.
  bool is_implicit_init(int id) const noexcept { return id == init_id && find(id) == nullptr; }
  const Zombie* find_zombie(int id) const noexcept;
  Zombie* find_zombie(int id) noexcept;
  // Including zombies, as RLIMIT_NPROC counts them.
  std::size_t thread_count() const noexcept;

  // ---- groups of processes ----
  // The session of a group, or 0 if it has no members.
  int session_of(int group) const noexcept;
  bool has_group(int group, int session) const noexcept { return session_of(group) == session; }
  // No member has its parent in another group of the session, so nobody would continue it.
  bool is_orphaned(int group) const noexcept;
  // False if it has no members. The signal 0 only asks for that.
  bool signal_group(int group, const siginfo_t& info) const noexcept;

  // ---- for `Process` and `ProcessTree` ----
  void add(Process& process);
  // The process has no threads left. Finds a new parent for its children, and tells its parent.
  void retire(Process& process);
  // Leaves no zombie, and tells no parent.
  void remove(const Process& process) noexcept;
  void reap(int zombie) noexcept;

  // In a container with an implicit init: the process to which that passes signals, and its
  // standard streams.
  int child_of_init = 0;
  std::vector<FilePtr> files_of_init;
  Futexes futexes;
  HostMemory memory;
  WatchList process_ended;
  // For signalfd(2), which shows the signals of whoever looks at it. That is `caller`: the thread
  // that makes a system call, or the receiver while `signal_sent` notifies.
  WatchList signal_sent;
  ThreadOfHost caller;

 private:
  bool is_in_use(int id) const noexcept;
  Process* reaper_for(const Process& process) const noexcept;
  void hang_up_if_stopped(int group) const noexcept;
  void report_end(Zombie zombie);

  static constexpr int first_id = 1000;
  int last_id_ = first_id - 1;
  bool has_wrapped_ = false;
  std::map<int, Process*> processes_;
  std::map<int, Zombie> zombies_;
};

}  // namespace piccolo::posix
