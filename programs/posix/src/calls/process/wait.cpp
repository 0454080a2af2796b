// wait4(2) and waitid(2).

#include <cerrno>
#include <climits>
#include <cstddef>
#include <optional>
#include <span>

#include "calls/process/processes.hpp"

namespace piccolo::posix {
namespace {

// The children that a call waits for.
struct ChildFilter {
  int pid = 0;    // 0: any
  int group = 0;  // 0: any
  WaitOptions options;

  // For a `Process` or a `Zombie`.
  template <class Child>
  bool accepts(const Call& call, const Child& child) const noexcept {
    const bool is_clone = child.exit_signal != SIGCHLD;
    return child.parent == call.process.id && (pid == 0 || child.id == pid) &&
           (group == 0 || child.group == group) &&
           (options.has(__WALL) || is_clone == options.has(__WCLONE)) &&
           (!options.has(__WNOTHREAD) || child.parent_thread == call.thread.id);
  }
};

struct ChildEvent {
  SysResult result = 0;  // the id of the child; 0 if none has changed; an error; `call_waits`
  int status = 0;
  CpuTime used = {};
  uid_t user = 0;
};

std::optional<ChildEvent> take_ended_child(const Call& call, const ChildFilter& filter) {
  ProcessTable& table = call.process.table;
  for (const auto& [id, zombie] : table.zombies()) {
    if (!filter.accepts(call, zombie)) continue;
    const ChildEvent event{id, zombie.status, zombie.used, zombie.credentials.user.real};
    if (filter.options.has(WNOWAIT)) return event;
    call.process.timers.children += zombie.used;
    table.reap(zombie.id);
    return event;
  }
  return std::nullopt;
}

ChildEvent wait_for_child(const Call& call, const ChildFilter& filter) {
  const WaitOptions options = filter.options;
  if (options.has(WEXITED)) {
    if (const std::optional<ChildEvent> ended = take_ended_child(call, filter)) return *ended;
  }
  bool has_child = false;
  for (Process& child : call.process.tree.processes()) {
    if (!filter.accepts(call, child)) continue;
    has_child = true;
    if (!child.unreported_status || child.has_ended()) continue;
    const int status = *child.unreported_status;
    if (!options.has(WIFSTOPPED(status) ? WUNTRACED : WCONTINUED)) continue;
    if (!options.has(WNOWAIT)) child.unreported_status.reset();
    return {child.id, status, child.timers.used_with_children(), child.credentials().user.real};
  }
  if (!has_child) return {-ECHILD};
  if (options.has(WNOHANG)) return {0};
  call.thread.wait_for(call.process.children_changed);
  return {call_waits};
}

// Leaves the other fields as they are.
SysResult write_child_info(const Call& call, GuestPtr<siginfo_t> to, const ChildEvent& event) {
  constexpr std::size_t up_to_status = 28;
  const siginfo_t info =
      event.result > 0 ? child_signal(static_cast<int>(event.result), event.user, event.status, {})
                       : siginfo_t{};
  const auto bytes = std::as_bytes(std::span(&info, 1)).first(up_to_status);
  return !to || call.process.write(to.address, bytes) ? 0 : -EFAULT;
}

}  // namespace

SysResult sys_wait4(const Call& call, int pid, GuestPtr<int> status, WaitOptions options,
                    GuestPtr<rusage> usage) {
  if (options.unknown() != 0 || options.has(WEXITED | WNOWAIT)) return -EINVAL;
  if (pid == INT_MIN) return -ESRCH;
  ChildFilter filter{0, 0, {options.value | WEXITED}};
  if (pid > 0) filter.pid = pid;
  if (pid == 0) filter.group = call.process.group;
  if (pid < -1) filter.group = -pid;
  const ChildEvent event = wait_for_child(call, filter);
  if (event.result <= 0) return event.result;
  if (call.write_if_wanted(status, event.status) < 0) return -EFAULT;
  return call.write_if_wanted(usage, to_rusage(event.used)) < 0 ? -EFAULT : event.result;
}

SysResult sys_waitid(const Call& call, Symbol<wait_id_types> type, int id, GuestPtr<siginfo_t> info,
                     WaitOptions options, GuestPtr<rusage> usage) {
  if (options.unknown() != 0 || !options.has(WEXITED | WSTOPPED | WCONTINUED)) return -EINVAL;
  if (type.name().empty() || (type.value != P_ALL && id < 0)) return -EINVAL;
  if (type.value == P_PID && id == 0) return -EINVAL;
  ChildFilter filter{0, 0, options};
  if (type.value == P_PID) filter.pid = id;
  if (type.value == P_PGID) filter.group = id == 0 ? call.process.group : id;
  if (type.value == wait_for_pidfd) {
    const File* const file = call.file(Fd{id});
    filter.pid = process_of_file(file);
    if (filter.pid == 0) return -EBADF;
    if ((file->flags & O_NONBLOCK) != 0) filter.options.value |= WNOHANG;
  }
  ChildEvent event = wait_for_child(call, filter);
  if (event.result == call_waits) return call_waits;
  if (event.result == 0 && !options.has(WNOHANG)) event.result = -EAGAIN;
  if (event.result > 0 && call.write_if_wanted(usage, to_rusage(event.used)) < 0) return -EFAULT;
  if (write_child_info(call, info, event) < 0) return -EFAULT;
  return event.result < 0 ? event.result : 0;
}

}  // namespace piccolo::posix
