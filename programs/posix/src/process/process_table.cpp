#include "process/process_table.hpp"

#include <sys/wait.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>
#include <vector>

#include "piccolo/core/assert.hpp"
#include "process/process_tree.hpp"

namespace piccolo::posix {

siginfo_t child_signal(int child, uid_t user, int status, const CpuTime& used) noexcept {
  using Ticks = std::chrono::duration<std::int64_t, std::centi>;
  siginfo_t info = signal_from(child, user, SIGCHLD, CLD_EXITED);
  info.si_status = WEXITSTATUS(status);  // also the signal that has stopped it
  if (WIFSTOPPED(status)) info.si_code = CLD_STOPPED;
  if (WIFSIGNALED(status)) {
    info.si_code = CLD_KILLED;
    info.si_status = WTERMSIG(status);
  }
  if (WIFCONTINUED(status)) {
    info.si_code = CLD_CONTINUED;
    info.si_status = SIGCONT;
  }
  info.si_utime = std::chrono::floor<Ticks>(used.user).count();
  info.si_stime = std::chrono::floor<Ticks>(used.system).count();
  return info;
}

int ProcessTable::next_id() noexcept {
  constexpr int pid_max = 1 << 22;
  do {
    if (++last_id_ < pid_max) continue;
    last_id_ = first_id;
    has_wrapped_ = true;
  } while (has_wrapped_ && is_in_use(last_id_));
  return last_id_;
}

bool ProcessTable::is_in_use(int id) const noexcept {
  return find_thread(id).thread != nullptr || zombies_.contains(id) || session_of(id) != 0 ||
         std::ranges::any_of(processes_, [id](const auto& each) {
           return each.first == id || each.second->session == id;
         });
}

Process* ProcessTable::find(int id) const noexcept {
  const auto found = processes_.find(id);
  return found == processes_.end() ? nullptr : found->second;
}

const Zombie* ProcessTable::find_zombie(int id) const noexcept {
  const auto found = zombies_.find(id);
  return found == zombies_.end() ? nullptr : &found->second;
}

Zombie* ProcessTable::find_zombie(int id) noexcept {
  const auto found = zombies_.find(id);
  return found == zombies_.end() ? nullptr : &found->second;
}

ThreadOfHost ProcessTable::find_thread(int id) const noexcept {
  for (const auto& [process_id, process] : processes_) {
    if (Thread* const thread = process->find_thread(id)) return {process, thread};
  }
  return {};
}

std::size_t ProcessTable::thread_count() const noexcept {
  std::size_t count = zombies_.size();
  for (const auto& [id, process] : processes_) count += process->threads().size();
  return count;
}

int ProcessTable::session_of(int group) const noexcept {
  for (const auto& [id, process] : processes_) {
    if (process->group == group) return process->session;
  }
  for (const auto& [id, zombie] : zombies_) {
    if (zombie.group == group) return zombie.session;
  }
  return 0;
}

bool ProcessTable::is_orphaned(int group) const noexcept {
  return std::ranges::none_of(processes_, [&](const auto& each) {
    const Process& member = *each.second;
    if (member.group != group) return false;
    if (member.tree.is_first(member)) return member.session == init_id;
    const Process* const parent = find(member.parent);
    return parent != nullptr && parent->group != group && parent->session == member.session;
  });
}

bool ProcessTable::signal_group(int group, const siginfo_t& info) const noexcept {
  for (const auto& [id, process] : processes_) {
    if (process->group == group) process->send_signal(info);
  }
  return session_of(group) != 0;
}

void ProcessTable::add(Process& process) {
  const bool is_new = processes_.emplace(process.id, &process).second;
  PICCOLO_ASSERT(is_new && !zombies_.contains(process.id), "two processes have the same id");
}

void ProcessTable::remove(const Process& process) noexcept {
  if (caller.process == &process) caller = {};
  if (processes_.erase(process.id) == 0) return;
  std::erase_if(zombies_, [&](const auto& each) { return each.second.parent == process.id; });
  process_ended.notify();
}

void ProcessTable::reap(int zombie) noexcept { zombies_.erase(zombie); }

Process* ProcessTable::reaper_for(const Process& process) const noexcept {
  Process* ancestor = find(process.parent);
  while (ancestor != nullptr && (!ancestor->options.is_subreaper || ancestor->has_ended()))
    ancestor = find(ancestor->parent);
  return ancestor;
}

void ProcessTable::retire(Process& process) {
  std::set<int> groups{process.group};
  for (const auto& [id, each] : processes_) {
    if (each->parent == process.id) groups.insert(each->group);
  }
  std::erase_if(groups, [this](int group) { return is_orphaned(group); });

  const Process* const reaper = reaper_for(process);
  const auto adopt = [reaper](auto& child) {
    child.parent = child.parent_thread = reaper == nullptr ? init_id : reaper->id;
    child.exit_signal = SIGCHLD;
  };
  for (const auto& [id, each] : processes_) {
    if (each->parent == process.id) adopt(*each);
  }
  std::vector<Zombie> ended_children;
  for (const auto& [id, each] : zombies_) {
    if (each.parent == process.id) adopt(ended_children.emplace_back(each));
  }
  remove(process);
  for (Zombie& each : ended_children) report_end(std::move(each));
  for (const int group : groups) {
    if (is_orphaned(group)) hang_up_if_stopped(group);
  }
  report_end({process.id, process.parent, process.parent_thread, process.group, process.session,
              process.status(), process.exit_signal, process.timers.used_with_children(),
              process.name(), process.has_executed, process.credentials()});
}

void ProcessTable::hang_up_if_stopped(int group) const noexcept {
  const bool has_stopped = std::ranges::any_of(processes_, [group](const auto& each) {
    return each.second->group == group && each.second->is_stopped();
  });
  if (!has_stopped) return;
  signal_group(group, kernel_signal(SIGHUP));
  signal_group(group, kernel_signal(SIGCONT));
}

void ProcessTable::report_end(Zombie zombie) {
  Process* const parent = find(zombie.parent);
  if (parent == nullptr) return;
  siginfo_t info =
      child_signal(zombie.id, zombie.credentials.user.real, zombie.status, zombie.used);
  info.si_signo = zombie.exit_signal;
  const SignalAction& action = parent->signals.action(SIGCHLD);
  const bool is_usual = zombie.exit_signal == SIGCHLD;
  const bool is_ignored = is_usual && action.handler == SignalAction::ignore;
  if (!is_ignored && !(is_usual && action.has(SA_NOCLDWAIT))) {
    const int id = zombie.id;
    const bool is_new = zombies_.emplace(id, std::move(zombie)).second;
    PICCOLO_ASSERT(is_new && find(id) == nullptr, "a zombie's id is in use");
  }
  if (!is_ignored && is_signal(info.si_signo)) parent->send_signal(info);
  parent->children_changed.notify();
}

}  // namespace piccolo::posix
