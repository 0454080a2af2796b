#include "proc/task_summary.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <bit>
#include <string_view>

#include "process/process.hpp"

namespace piccolo::posix {
namespace {

TaskSummary summarize_thread(const Process& process, const Thread& thread, bool is_whole) {
  TaskSummary task;
  task.id = is_whole ? process.id : thread.id;
  task.process = process.id;
  task.parent = process.parent;
  task.group = process.group;
  task.session = process.session;
  if (process.terminal != nullptr && process.terminal->session() == process.session) {
    task.terminal = process.terminal->device();
    task.foreground_group = process.terminal->foreground_group();
  }
  task.has_no_new_privileges = thread.options.has_no_new_privileges;
  task.name = is_whole ? process.name() : thread.name;
  task.state = process.is_stopped() ? 'T' : thread.is_parked() ? 'S' : 'R';
  task.credentials = process.credentials();
  task.threads = process.threads().size();
  task.started_at =
      process.clocks.peek(ClockBase::monotonic) - (process.clocks.now() - process.started_at);
  task.used = is_whole ? process.timers.used() : thread.cpu_time;
  task.of_children = process.timers.children;
  task.scheduling = thread.scheduling;
  task.umask = process.file_system.umask;
  if (process.memory != nullptr) {
    task.mapped_bytes = process.memory->mapped_bytes();
    task.writable_bytes = process.memory->writable_bytes();
    task.locked_bytes = process.memory->locked_bytes();
    task.arguments = process.memory->arguments;
  }
  task.pending_for_thread = thread.pending.set();
  task.pending_for_process = process.signals.pending.set();
  task.blocked = thread.blocked_signals;
  task.ignored = process.signals.ignored();
  task.caught = process.signals.caught();
  task.most_signals = process.identity.limit(RLIMIT_SIGPENDING);
  return task;
}

TaskSummary summarize_zombie(const Zombie& zombie) {
  TaskSummary task;
  task.id = task.process = zombie.id;
  task.parent = zombie.parent;
  task.group = zombie.group;
  task.session = zombie.session;
  task.name = zombie.name;
  task.state = 'Z';
  task.credentials = zombie.credentials;
  task.used = zombie.used;
  task.status = zombie.status;
  return task;
}

std::uint64_t resident_bytes_of(const TaskSummary& task) noexcept {
  return std::min(task.mapped_bytes, hardware::resident_bytes);
}

// "0-1,3".
std::string list_of_processors(std::uint64_t mask) {
  std::string text;
  while (mask != 0) {
    const int first = std::countr_zero(mask);
    const int count = std::countr_one(mask >> first);
    text += fmt::format("{}{}", text.empty() ? "" : ",", first);
    if (count > 1) text += fmt::format("-{}", first + count - 1);
    mask &= ~std::uint64_t{0} << (first + count);
  }
  return text;
}

std::string id_lines(const Credentials& of) {
  const auto line = [](const Ids& ids) {
    return fmt::format("{}\t{}\t{}\t{}", ids.real, ids.effective, ids.saved, ids.files);
  };
  return fmt::format("Uid:\t{}\nGid:\t{}\nFDSize:\t64\nGroups:\t{} \n", line(of.user),
                     line(of.group), fmt::join(of.groups, " "));
}

std::string memory_lines(const TaskSummary& task) {
  const std::uint64_t resident = resident_bytes_of(task) / 1024;
  return fmt::format(
      "VmPeak:\t{0:8} kB\nVmSize:\t{0:8} kB\nVmLck:\t{1:8} kB\nVmPin:\t{4:8} kB\nVmHWM:\t{2:8} kB\n"
      "VmRSS:\t{2:8} kB\nRssAnon:\t{2:8} kB\nRssFile:\t{4:8} kB\nRssShmem:\t{4:8} kB\n"
      "VmData:\t{3:8} kB\nVmStk:\t{5:8} kB\nVmExe:\t{4:8} kB\nVmLib:\t{4:8} kB\nVmPTE:\t{4:8} kB\n"
      "VmSwap:\t{4:8} kB\nHugetlbPages:\t{4:8} kB\nCoreDumping:\t0\nTHP_enabled:\t0\n",
      task.mapped_bytes / 1024, task.locked_bytes / 1024, resident, task.writable_bytes / 1024, 0,
      132);
}

}  // namespace

std::optional<TaskSummary> summarize_task(const ProcessTable& table, int process, int thread) {
  if (const Process* const found = table.find(process)) {
    const auto& threads = found->threads();
    const auto own = std::ranges::find(threads, thread == 0 ? process : thread, &Thread::id);
    if (own != threads.end()) return summarize_thread(*found, *own, thread == 0);
    if (thread == 0 && !threads.empty()) return summarize_thread(*found, threads.front(), true);
    return std::nullopt;
  }
  if (const Zombie* const zombie = table.find_zombie(process)) return summarize_zombie(*zombie);
  if (process != init_id) return std::nullopt;
  TaskSummary init;
  init.id = init.process = init.group = init.session = init_id;
  init.name = "init";
  init.credentials.user = init.credentials.group = Ids::all(0);
  init.credentials.groups = {0};
  return init;
}

std::string format_stat(const TaskSummary& task) {
  constexpr std::uint64_t standard = 0x7fff'ffff;
  // Garbage collectors take this as the bottom of the stack.
  const std::uint64_t stack = task.arguments.begin / 16 * 16;
  std::string text =
      fmt::format("{} ({}) {} {} {} {} {} {} 0 0 0 0 0 ", task.id, task.name, task.state,
                  task.parent, task.group, task.session, task.terminal, task.foreground_group);
  text += fmt::format("{} {} {} {} ", to_ticks(task.used.user), to_ticks(task.used.system),
                      to_ticks(task.of_children.user), to_ticks(task.of_children.system));
  text += fmt::format("{} {} {} 0 {} ", 20 + task.scheduling.nice, task.scheduling.nice,
                      task.threads, to_ticks(task.started_at));
  text += fmt::format("{} {} {} 0 0 {} 0 0 ", task.mapped_bytes,
                      resident_bytes_of(task) / page_bytes, RLIM_INFINITY, stack);
  text += fmt::format("{} {} {} {} 0 0 0 ", task.pending_for_thread & standard,
                      task.blocked & standard, task.ignored & standard, task.caught & standard);
  return text + fmt::format("{} {} 0 {} 0 0 0 0 0 0 {} {} 0 0 {}\n", SIGCHLD,
                            std::countr_zero(task.scheduling.affinity), task.scheduling.policy,
                            task.arguments.begin, task.arguments.end, task.status);
}

std::string format_statm(const TaskSummary& task) {
  return fmt::format("{} {} 0 0 0 {} 0\n", task.mapped_bytes / page_bytes,
                     resident_bytes_of(task) / page_bytes, task.writable_bytes / page_bytes);
}

std::string format_status(const TaskSummary& task) {
  const std::string_view state = task.state == 'R'   ? "running"
                                 : task.state == 'S' ? "sleeping"
                                 : task.state == 'T' ? "stopped"
                                                     : "zombie";
  std::string text = fmt::format("Name:\t{}\n", task.name);
  if (task.state != 'Z') text += fmt::format("Umask:\t{:04o}\n", task.umask);
  text += fmt::format(
      "State:\t{0} ({1})\nTgid:\t{2}\nNgid:\t0\nPid:\t{3}\nPPid:\t{4}\nTracerPid:\t0\n"
      "{5}NStgid:\t{2}\nNSpid:\t{3}\nNSpgid:\t{6}\nNSsid:\t{7}\n",
      task.state, state, task.process, task.id, task.parent, id_lines(task.credentials), task.group,
      task.session);
  if (task.mapped_bytes > 0) text += memory_lines(task);
  text += fmt::format(
      "Threads:\t{}\nSigQ:\t0/{}\nSigPnd:\t{:016x}\nShdPnd:\t{:016x}\nSigBlk:\t{:016x}\n"
      "SigIgn:\t{:016x}\nSigCgt:\t{:016x}\n",
      task.threads, task.most_signals, task.pending_for_thread, task.pending_for_process,
      task.blocked, task.ignored, task.caught);
  const Credentials& own = task.credentials;
  text += fmt::format(
      "CapInh:\t{:016x}\nCapPrm:\t{:016x}\nCapEff:\t{:016x}\nCapBnd:\t{:016x}\nCapAmb:\t{:016x}\n",
      own.inheritable, own.permitted, own.effective, own.bounding, own.ambient);
  return text + fmt::format(
                    "NoNewPrivs:\t{:d}\nSeccomp:\t0\nCpus_allowed:\t{:x}\nCpus_allowed_list:\t{}\n"
                    "Mems_allowed:\t00000000,00000001\nMems_allowed_list:\t0\n"
                    "voluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n",
                    task.has_no_new_privileges, task.scheduling.affinity,
                    list_of_processors(task.scheduling.affinity));
}

}  // namespace piccolo::posix
