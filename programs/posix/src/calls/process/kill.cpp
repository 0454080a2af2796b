// Sending signals.

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <climits>
#include <expected>
#include <span>
#include <string>
#include <string_view>

#include "calls/process/processes.hpp"
#include "calls/process/signals.hpp"
#include "fs/dentry.hpp"

namespace piccolo::posix {
namespace {

bool can_be_sent(int signal) noexcept { return signal == 0 || is_signal(signal); }

// `thread` is 0 for the whole process.
SysResult send_if_permitted(const Call& call, Process& receiver, const siginfo_t& info,
                            int thread = 0) {
  const bool continues = info.si_signo == SIGCONT && receiver.session == call.process.session;
  if (!continues && !call.process.credentials().may_signal(receiver.credentials())) return -EPERM;
  return std::min(0, receiver.send_signal(info, thread));
}

// In a container, it passes the signal on as tini does.
SysResult signal_implicit_init(const Call& call, siginfo_t info) {
  const ProcessTable& table = call.process.table;
  Process* const child = table.find(table.child_of_init);
  if (child == nullptr) return -EPERM;
  if (info.si_signo == SIGKILL || info.si_signo == SIGSTOP || info.si_signo == SIGCHLD) return 0;
  info.si_pid = init_id;
  return send_if_permitted(call, *child, info);
}

SysResult signal_members(const Call& call, int group, const siginfo_t& info) {
  const ProcessTable& table = call.process.table;
  bool has_sent = std::ranges::any_of(
      table.zombies(), [group](const auto& each) { return each.second.group == group; });
  for (const auto& [id, process] : table.processes()) {
    if (process->group == group && send_if_permitted(call, *process, info) != -EPERM)
      has_sent = true;
  }
  return has_sent ? 0 : -EPERM;
}

// The id of any thread stands for its process.
SysResult signal_process(const Call& call, int pid, const siginfo_t& info) {
  const ProcessTable& table = call.process.table;
  Process* process = table.find(pid);
  if (process == nullptr) process = table.find_thread(pid).process;
  if (process == nullptr && pid != init_id && table.find_zombie(pid) == nullptr) return -ESRCH;
  if (!can_be_sent(info.si_signo)) return -EINVAL;
  if (table.is_implicit_init(pid)) return signal_implicit_init(call, info);
  return process == nullptr ? 0 : send_if_permitted(call, *process, info);
}

// `pid` is 0 if any process may have the thread.
SysResult signal_thread(const Call& call, int pid, int tid, const siginfo_t& info) {
  const ProcessTable& table = call.process.table;
  Process* const process = pid != 0 ? table.find(pid) : table.find_thread(tid).process;
  const bool is_running = process != nullptr && process->find_thread(tid) != nullptr;
  // A main thread that has ended keeps its id until the process is reaped.
  const bool is_main = (pid == 0 || pid == tid) && process_exists(table, tid);
  if (!is_running && !is_main) return -ESRCH;
  if (!can_be_sent(info.si_signo)) return -EINVAL;
  if (table.is_implicit_init(tid)) return signal_implicit_init(call, info);
  return is_running ? send_if_permitted(call, *process, info, tid) : 0;
}

SysResult signal_all_others(const Call& call, const siginfo_t& info) {
  const ProcessTable& table = call.process.table;
  const auto is_other = [&call](const auto& each) {
    return each.first != call.process.id && each.first != init_id;
  };
  if (table.zombies().empty() && std::ranges::none_of(table.processes(), is_other)) return -ESRCH;
  if (!can_be_sent(info.si_signo)) return -EINVAL;
  for (const auto& each : table.processes()) {
    if (is_other(each)) send_if_permitted(call, *each.second, info);
  }
  return 0;
}

// The kernel keeps only the part of a siginfo_t that has fields.
std::expected<siginfo_t, SysResult> read_signal_info(const Call& call,
                                                     GuestPtr<const siginfo_t> from) {
  constexpr std::size_t kept_bytes = 48;
  siginfo_t info{};
  const auto bytes = std::as_writable_bytes(std::span(&info, 1)).first(kept_bytes);
  if (!call.process.read(bytes, from.address)) return std::unexpected(-EFAULT);
  return info;
}

// The process of /proc/PID. 0 for other files.
int process_of_directory(const File* file) {
  constexpr std::string_view prefix = "/proc/";
  if (file == nullptr || file->dentry == nullptr || (file->flags & O_PATH) != 0) return 0;
  const std::string path = file->dentry->path();
  if (!path.starts_with(prefix)) return 0;
  int pid = 0;
  const char* const end = path.data() + path.size();
  return std::from_chars(path.data() + prefix.size(), end, pid).ptr == end ? pid : 0;
}

// A thread may pose as the kernel or as kill(2) only to itself.
bool is_forged(const Call& call, const siginfo_t& info, int receiver) noexcept {
  return (info.si_code >= 0 || info.si_code == SI_TKILL) && receiver != call.thread.id;
}

}  // namespace

SysResult sys_kill(const Call& call, int pid, SignalNumber signal) {
  const siginfo_t info = call.process.own_signal(signal.value);
  if (pid > 0) return signal_process(call, pid, info);
  if (pid == -1) return signal_all_others(call, info);
  if (pid == INT_MIN) return -ESRCH;
  const int group = pid == 0 ? call.process.group : -pid;
  if (call.process.table.session_of(group) == 0) return -ESRCH;
  if (!can_be_sent(signal.value)) return -EINVAL;
  return signal_members(call, group, info);
}

SysResult sys_tkill(const Call& call, int tid, SignalNumber signal) {
  if (tid <= 0) return -EINVAL;
  return signal_thread(call, 0, tid, call.process.own_signal(signal.value, SI_TKILL));
}

SysResult sys_tgkill(const Call& call, int pid, int tid, SignalNumber signal) {
  if (pid <= 0 || tid <= 0) return -EINVAL;
  return signal_thread(call, pid, tid, call.process.own_signal(signal.value, SI_TKILL));
}

SysResult sys_rt_sigqueueinfo(const Call& call, int pid, SignalNumber signal,
                              GuestPtr<const siginfo_t> info) {
  auto given = read_signal_info(call, info);
  if (!given) return given.error();
  if (is_forged(call, *given, pid)) return -EPERM;
  given->si_signo = signal.value;
  return signal_process(call, pid, *given);
}

SysResult sys_rt_tgsigqueueinfo(const Call& call, int pid, int tid, SignalNumber signal,
                                GuestPtr<const siginfo_t> info) {
  auto given = read_signal_info(call, info);
  if (!given) return given.error();
  if (pid <= 0 || tid <= 0) return -EINVAL;
  if (is_forged(call, *given, tid)) return -EPERM;
  given->si_signo = signal.value;
  return signal_thread(call, pid, tid, *given);
}

SysResult sys_pidfd_send_signal(const Call& call, Fd pidfd, SignalNumber signal,
                                GuestPtr<const siginfo_t> info, unsigned flags) {
  if (flags != 0) return -EINVAL;
  const File* const file = call.file(pidfd);
  const int pid = std::max(process_of_file(file), process_of_directory(file));
  if (pid == 0) return -EBADF;
  if (!info) return signal_process(call, pid, call.process.own_signal(signal.value));
  const auto given = read_signal_info(call, info);
  if (!given) return given.error();
  if (given->si_signo != signal.value) return -EINVAL;
  if (is_forged(call, *given, pid)) return -EPERM;
  return signal_process(call, pid, *given);
}

}  // namespace piccolo::posix
