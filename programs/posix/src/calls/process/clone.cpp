// The start and the end of threads and processes.

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "calls/process/processes.hpp"
#include "piccolo/net_sim/detail/host_limits.hpp"
#include "piccolo/net_sim/detail/kernel_events.hpp"
#include "process/crash.hpp"
#include "process/pid_file.hpp"

namespace piccolo::posix {
namespace {

// Only clone3(2) has these.
constexpr std::uint64_t clone_new_time = 0x80;
constexpr std::uint64_t clone_clear_handlers = std::uint64_t{1} << 32U;
constexpr std::uint64_t clone_into_cgroup = std::uint64_t{1} << 33U;

bool has_any_flag(const CloneArguments& wanted, std::uint64_t flags) noexcept {
  return (wanted.flags & flags) != 0;
}

bool is_at_process_limit(const Process& process) {
  const std::size_t count = process.table.thread_count();
  const std::uint64_t of_host = detail::host_limits(process.env).processes;
  if (count < of_host) return count >= process.identity.limit(RLIMIT_NPROC);
  if (!std::exchange(process.tree.has_hit_process_limit, true)) {
    program_events::hit_limit(
        process.env,
        fmt::format(
            "too many processes and threads: the host allows {} (raise it with `processes`)",
            of_host));
  }
  return true;
}

// 0 if the flags go together.
SysResult check_clone(const Call& call, const CloneArguments& wanted) {
  constexpr std::uint64_t namespaces = CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC |
                                       CLONE_NEWPID | CLONE_NEWNET | clone_new_time;
  const auto has = [&wanted](std::uint64_t flags) { return has_any_flag(wanted, flags); };
  if ((has(CLONE_FS) && has(CLONE_NEWNS | CLONE_NEWUSER)) ||
      (has(CLONE_THREAD) && !has(CLONE_SIGHAND)) || (has(CLONE_SIGHAND) && !has(CLONE_VM)) ||
      (has(CLONE_THREAD) && has(CLONE_NEWUSER | CLONE_NEWPID | CLONE_PIDFD)) ||
      (has(CLONE_PIDFD) && has(CLONE_DETACHED)) ||
      (has(CLONE_PIDFD) && has(CLONE_PARENT_SETTID) && wanted.pidfd == wanted.parent_tid)) {
    return -EINVAL;
  }
  if (has(CLONE_NEWUSER)) return call.refuse(EPERM, "CLONE_NEWUSER");
  const Process& process = call.process;
  if (is_at_process_limit(process)) return -EAGAIN;
  if (has(namespaces) || wanted.set_tid != 0) return -EPERM;
  if (has(CLONE_SETTLS) && wanted.tls >= end_of_user_addresses) return -EPERM;
  if (has(clone_into_cgroup)) return call.refuse(EBADF, "CLONE_INTO_CGROUP");
  if (has(CLONE_PIDFD) && process.files.is_full()) return -EMFILE;
  if (!has(CLONE_THREAD)) {
    if (has(CLONE_FILES)) return call.refuse(EINVAL, "CLONE_FILES without CLONE_THREAD");
    return has(CLONE_FS) ? call.refuse(EINVAL, "CLONE_FS without CLONE_THREAD") : 0;
  }
  if (!has(CLONE_FILES) || !has(CLONE_FS))
    return call.refuse(EINVAL, "CLONE_THREAD without CLONE_FILES and CLONE_FS");
  return has(CLONE_VFORK) ? call.refuse(EINVAL, "CLONE_THREAD with CLONE_VFORK") : 0;
}

// Linux ignores addresses for ids that cannot be written.
void start_clone(const Call& call, const CloneArguments& wanted, Process& process, Thread& thread) {
  const auto has = [&wanted](std::uint64_t flags) { return has_any_flag(wanted, flags); };
  thread.lineage = mix(call.thread.lineage, ++call.thread.clones);
  if (has(CLONE_VM) && !has(CLONE_VFORK)) process.memory->is_concurrent = true;
  if (wanted.stack != 0) thread.cpu.rsp = wanted.stack + wanted.stack_size;
  if (has(CLONE_SETTLS)) thread.cpu.thread_storage = wanted.tls;
  if (has(CLONE_CHILD_CLEARTID)) thread.clear_at_end = wanted.child_tid;
  if (!has(CLONE_VM) || has(CLONE_VFORK)) thread.signal_stack = call.thread.signal_stack;
  if (!has(CLONE_VM)) {
    thread.registered = call.thread.registered;
    thread.registered.robust_list = 0;
  }
  if (has(CLONE_PARENT_SETTID)) call.process.write_value(wanted.parent_tid, thread.id);
  if (has(CLONE_CHILD_SETTID)) process.write_value(wanted.child_tid, thread.id);
  process.tree.start(process, thread);
}

// vfork(2): the parent waits until the child has memory of its own, or has ended.
SysResult wait_for_own_memory(const Call& call) {
  Process* const child = call.process.table.find(call.thread.started_child);
  if (child == nullptr || !child->borrows_memory)
    return std::exchange(call.thread.started_child, 0);
  call.thread.interruption = Interruption::none;
  call.thread.wait_for(child->memory_returned);
  return call_waits;
}

SysResult clone_process(const Call& call, const CloneArguments& wanted) {
  const auto has = [&wanted](std::uint64_t flags) { return has_any_flag(wanted, flags); };
  Process& creator = call.process;
  if (has(CLONE_PIDFD) && !creator.write_value(wanted.pidfd, -1)) return -EFAULT;
  Process& child = creator.tree.fork(creator, call.thread, wanted.flags);
  creator.table.memory.update(child);
  child.exit_signal = static_cast<int>(wanted.exit_signal);
  if (has(CLONE_PARENT)) {
    child.parent = creator.parent;
    child.parent_thread = creator.parent_thread;
    child.exit_signal = creator.exit_signal;
  }
  if (has(clone_clear_handlers)) child.signals.forget_handlers();
  if (has(CLONE_PIDFD)) {
    auto file = std::make_shared<PidFile>(creator.tree.table, child.id, 0);
    creator.write_value(wanted.pidfd, creator.files.add(std::move(file), true));
  }
  start_clone(call, wanted, child, child.threads().front());
  if (!has(CLONE_VFORK)) return child.id;
  child.borrows_memory = true;
  call.thread.started_child = child.id;
  return wait_for_own_memory(call);
}

SysResult clone_with(const Call& call, const CloneArguments& wanted) {
  if (call.thread.started_child != 0) return wait_for_own_memory(call);
  if (const SysResult checked = check_clone(call, wanted); checked < 0) return checked;
  if (!has_any_flag(wanted, CLONE_THREAD)) return clone_process(call, wanted);
  Thread& thread = call.process.add_thread(call.thread);
  start_clone(call, wanted, call.process, thread);
  return thread.id;
}

bool is_valid_for_clone3(const CloneArguments& wanted, std::size_t size) noexcept {
  constexpr std::uint64_t known = UINT32_MAX | clone_clear_handlers | clone_into_cgroup;
  const auto has = [&wanted](std::uint64_t flags) { return has_any_flag(wanted, flags); };
  if (has(~known | CLONE_DETACHED | (CSIGNAL & ~clone_new_time))) return false;
  if (has(clone_into_cgroup) && size < sizeof wanted) return false;
  if (has(CLONE_SIGHAND) && has(clone_clear_handlers)) return false;
  if (has(CLONE_THREAD | CLONE_PARENT) && wanted.exit_signal != 0) return false;
  return wanted.exit_signal <= last_signal &&
         wanted.set_tid_size == (wanted.set_tid == 0 ? 0U : 1U) &&
         (wanted.stack == 0) == (wanted.stack_size == 0) &&
         wanted.stack + wanted.stack_size <= end_of_user_addresses;
}

}  // namespace

SysResult sys_clone(const Call& call, Flags<clone_flags, std::uint32_t> flags, Address stack,
                    Address parent_tid, Address child_tid, Address tls) {
  constexpr std::uint32_t signal_bits = CSIGNAL;
  return clone_with(call, {.flags = flags.value & ~signal_bits,
                           .pidfd = parent_tid.value,
                           .child_tid = child_tid.value,
                           .parent_tid = parent_tid.value,
                           .exit_signal = flags.value & signal_bits,
                           .stack = stack.value,
                           .tls = tls.value});
}

SysResult sys_clone3(const Call& call, GuestPtr<const CloneArguments> arguments, std::size_t size) {
  // The child may have overwritten the arguments.
  if (call.thread.started_child != 0) return wait_for_own_memory(call);
  constexpr std::size_t first_version = 64;
  if (size > page_bytes) return -E2BIG;
  if (size < first_version) return -EINVAL;
  CloneArguments wanted;
  const std::size_t known = std::min(size, sizeof wanted);
  std::vector<std::byte> unknown(size - known);
  if (!call.process.read(unknown, arguments.address + known)) return -EFAULT;
  if (std::ranges::any_of(unknown, [](std::byte each) { return each != std::byte{0}; }))
    return -E2BIG;
  if (!call.process.read(std::as_writable_bytes(std::span(&wanted, 1)).first(known),
                         arguments.address)) {
    return -EFAULT;
  }
  return is_valid_for_clone3(wanted, size) ? clone_with(call, wanted) : -EINVAL;
}

SysResult sys_fork(const Call& call) { return clone_with(call, {.exit_signal = SIGCHLD}); }

SysResult sys_vfork(const Call& call) {
  return clone_with(call, {.flags = CLONE_VM | CLONE_VFORK, .exit_signal = SIGCHLD});
}

SysResult sys_exit(const Call& call, int code) {
  call.thread.ended = true;
  if (call.process.threads().size() == 1) call.process.exit(code);
  return 0;
}

SysResult sys_exit_group(const Call& call, int code) {
  check_exit(call.process, call.thread, code & 0xff);
  call.process.exit(code);
  return 0;
}

}  // namespace piccolo::posix
