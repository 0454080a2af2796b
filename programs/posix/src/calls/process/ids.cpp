// Ids of processes, their groups and sessions (credentials(7)), and descriptors of processes.

#include <cerrno>
#include <memory>
#include <optional>
#include <utility>

#include "calls/process/processes.hpp"
#include "process/pid_file.hpp"

namespace piccolo::posix {
namespace {

struct Membership {
  int group = 0;
  int session = 0;
};

std::optional<Membership> membership_of(const Call& call, int pid) {
  const ProcessTable& table = call.process.table;
  if (table.is_implicit_init(pid)) return Membership{init_id, init_id};
  if (const Zombie* const zombie = table.find_zombie(pid))
    return Membership{zombie->group, zombie->session};
  const Process* process = pid == 0 ? &call.process : table.find(pid);
  if (process == nullptr) process = table.find_thread(pid).process;
  if (process == nullptr) return std::nullopt;
  return Membership{process->group, process->session};
}

}  // namespace

bool process_exists(const ProcessTable& table, int pid) noexcept {
  return pid == init_id || table.find(pid) != nullptr || table.find_zombie(pid) != nullptr;
}

int process_of_file(const File* file) noexcept {
  const auto* const pid_file = dynamic_cast<const PidFile*>(file);
  return pid_file == nullptr ? 0 : pid_file->process_id();
}

SysResult sys_getpid(const Call& call) { return call.process.id; }
SysResult sys_getppid(const Call& call) { return call.process.parent; }
SysResult sys_gettid(const Call& call) { return call.thread.id; }
SysResult sys_getpgrp(const Call& call) { return call.process.group; }

SysResult sys_getpgid(const Call& call, int pid) {
  const std::optional<Membership> found = membership_of(call, pid);
  return found ? found->group : -ESRCH;
}

SysResult sys_getsid(const Call& call, int pid) {
  const std::optional<Membership> found = membership_of(call, pid);
  return found ? found->session : -ESRCH;
}

SysResult sys_setpgid(const Call& call, int pid, int group) {
  const Process& caller = call.process;
  ProcessTable& table = caller.table;
  if (pid == 0) pid = caller.id;
  if (group == 0) group = pid;
  if (group < 0) return -EINVAL;
  // For a `Process` or a `Zombie`: a shell may be slower than its child.
  const auto move_to_group = [&](auto& member, bool has_executed) -> SysResult {
    if (member.parent != caller.id && member.id != caller.id) return -ESRCH;
    if (member.session != caller.session) return -EPERM;
    if (member.id != caller.id && has_executed) return -EACCES;
    if (member.session == pid || (group != pid && !table.has_group(group, caller.session)))
      return -EPERM;
    member.group = group;
    return 0;
  };
  if (Process* const process = table.find(pid))
    return move_to_group(*process, process->has_executed);
  if (Zombie* const zombie = table.find_zombie(pid))
    return move_to_group(*zombie, zombie->has_executed);
  return table.find_thread(pid).thread != nullptr ? -EINVAL : -ESRCH;
}

SysResult sys_setsid(const Call& call) {
  Process& process = call.process;
  if (process.table.session_of(process.id) != 0) return -EPERM;
  process.group = process.session = process.id;
  process.terminal.reset();
  return process.id;
}

SysResult sys_pidfd_open(const Call& call, int pid, Flags<pidfd_flags> flags) {
  if (flags.unknown() != 0 || pid <= 0) return -EINVAL;
  const ProcessTable& table = call.process.table;
  if (!process_exists(table, pid))
    return table.find_thread(pid).thread != nullptr ? -EINVAL : -ESRCH;
  auto file = std::make_shared<PidFile>(call.process.tree.table, pid, flags.value);
  return call.process.files.add(std::move(file), true);
}

SysResult sys_pidfd_getfd(const Call& call, Fd pidfd, int target, unsigned flags) {
  if (flags != 0) return -EINVAL;
  const int pid = process_of_file(call.file(pidfd));
  if (pid == 0) return -EBADF;
  if (call.process.table.is_implicit_init(pid)) return -EPERM;
  const Process* const owner = call.process.table.find(pid);
  if (owner == nullptr) return -ESRCH;
  if (owner != &call.process && !owner->options.is_dumpable) return -EPERM;
  const File* const file = owner->files.find(target);
  if (file == nullptr) return -EBADF;
  if (&owner->tree != &call.process.tree && !file->can_change_owner())
    return call.refuse(EPERM, "a file of a program that was started separately");
  return call.process.files.add(owner->files.share(target), true);
}

}  // namespace piccolo::posix
