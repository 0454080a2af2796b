#pragma once

// The files of /proc/PID that also exist for zombies and for init: see proc(5).

#include <cstdint>
#include <optional>
#include <string>

#include "memory/map.hpp"
#include "process/identity.hpp"
#include "process/process_table.hpp"
#include "process/timers.hpp"

namespace piccolo::posix {

// A process, or one of its threads, at one moment.
struct TaskSummary {
  int id = 0;
  int process = 0;
  int parent = 0;
  int group = 0;
  int session = 0;
  dev_t terminal = 0;
  int foreground_group = -1;  // of the terminal
  std::string name;
  char state = 'S';
  Credentials credentials;
  std::size_t threads = 1;
  Duration started_at{0};
  CpuTime used;
  CpuTime of_children;
  Scheduling scheduling;
  mode_t umask = 022;
  std::uint64_t mapped_bytes = 0;
  std::uint64_t writable_bytes = 0;
  std::uint64_t locked_bytes = 0;
  Extent arguments;
  bool has_no_new_privileges = false;
  std::uint64_t pending_for_thread = 0;
  std::uint64_t pending_for_process = 0;
  std::uint64_t blocked = 0;
  std::uint64_t ignored = 0;
  std::uint64_t caught = 0;
  std::uint64_t most_signals = 0;
  int status = 0;  // of a zombie
};

// `thread` is 0 for the whole process. Empty if it no longer exists.
std::optional<TaskSummary> summarize_task(const ProcessTable& table, int process, int thread);

std::string format_stat(const TaskSummary& task);
std::string format_statm(const TaskSummary& task);
std::string format_status(const TaskSummary& task);

}  // namespace piccolo::posix
