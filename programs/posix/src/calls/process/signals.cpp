// Actions, masks, and waiting for signals.

#include "calls/process/signals.hpp"

#include <cerrno>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "files/times.hpp"
#include "process/crash.hpp"
#include "process/signal_delivery.hpp"
#include "process/signal_file.hpp"
#include "process/signal_frame.hpp"

namespace piccolo::posix {

SysResult sys_rt_sigaction(const Call& call, SignalNumber signal,
                           GuestPtr<const SignalAction> action, GuestPtr<SignalAction> old_action,
                           std::size_t set_size) {
  // Programs find out which flags exist by reading them back.
  constexpr std::uint64_t expose_tag_bits = 0x800;
  constexpr std::uint64_t known_flags = SA_NOCLDSTOP | SA_NOCLDWAIT | SA_SIGINFO | SA_ONSTACK |
                                        SA_RESTART | SA_NODEFER | SA_RESETHAND | expose_tag_bits |
                                        SignalAction::has_restorer;
  if (set_size != sizeof(SignalSet)) return -EINVAL;
  const std::optional<SignalAction> wanted = action ? call.read(action) : std::nullopt;
  if (action && !wanted) return -EFAULT;
  if (!is_signal(signal.value)) return -EINVAL;
  Signals& signals = call.process.signals;
  const SignalAction before = signals.action(signal.value);
  if (wanted) {
    if ((signal_set(signal.value) & unblockable_signals) != 0) return -EINVAL;
    signals.action(signal.value) = {wanted->handler, wanted->flags & known_flags, wanted->restorer,
                                    wanted->mask & ~unblockable_signals};
    if (signals.is_ignored(signal.value)) call.process.discard_signals(signal_set(signal.value));
  }
  return call.write_if_wanted(old_action, before);
}

SysResult sys_rt_sigprocmask(const Call& call, Symbol<signal_mask_changes> how,
                             GuestPtr<const SignalSet> set, GuestPtr<SignalSet> old_set,
                             std::size_t set_size) {
  if (set_size != sizeof(SignalSet)) return -EINVAL;
  SignalSet& blocked = call.thread.blocked_signals;
  const SignalSet before = blocked;
  if (set) {
    const std::optional<SignalSet> given = call.read(set);
    if (!given) return -EFAULT;
    if (how.name().empty()) return -EINVAL;
    if (how.value == SIG_SETMASK) blocked = 0;
    blocked = (how.value == SIG_UNBLOCK ? blocked & ~*given : blocked | *given);
    blocked &= ~unblockable_signals;
  }
  return call.write_if_wanted(old_set, before);
}

SysResult sys_rt_sigreturn(const Call& call) {
  Thread& thread = call.thread;
  const std::uint64_t frame = thread.cpu.rsp - sizeof(std::uint64_t);
  if (leave_handler(call.process, thread)) {
    note_end_of_handler(call.process, thread, frame);
  } else {
    raise_fault(call.process, thread, protection_fault);
  }
  return 0;
}

// Calls that a stop has interrupted continue by themselves, so there is never one to restart.
SysResult sys_restart_syscall(const Call&) { return -EINTR; }

SysResult sys_sigaltstack(const Call& call, GuestPtr<const SignalStack> stack,
                          GuestPtr<SignalStack> old_stack) {
  Thread& thread = call.thread;
  const SignalStack before = thread.signal_stack.seen_from(thread.cpu.rsp);
  if (stack) {
    const std::optional<SignalStack> wanted = call.read(stack);
    if (!wanted) return -EFAULT;
    if (const int error = thread.signal_stack.change(*wanted, thread.cpu.rsp)) return error;
  }
  return call.write_if_wanted(old_stack, before);
}

SysResult sys_rt_sigpending(const Call& call, GuestPtr<SignalSet> set, std::size_t set_size) {
  if (set_size > sizeof(SignalSet)) return -EINVAL;
  const Thread& thread = call.thread;
  const SignalSet pending =
      (call.process.signals.pending.set() | thread.pending.set()) & thread.blocked_signals;
  const auto bytes = std::as_bytes(std::span(&pending, 1)).first(set_size);
  return call.process.write(set.address, bytes) ? 0 : -EFAULT;
}

SysResult sys_pause(const Call&) { return call_waits; }

SysResult sys_rt_sigsuspend(const Call& call, GuestPtr<const SignalSet> mask,
                            std::size_t set_size) {
  if (set_size != sizeof(SignalSet)) return -EINVAL;
  if (call.thread.is_repeated) return call_waits;
  const std::optional<SignalSet> blocked = call.read(mask);
  if (!blocked) return -EFAULT;
  call.thread.block_during_call(*blocked);
  return call_waits;
}

SysResult sys_rt_sigtimedwait(const Call& call, GuestPtr<const SignalSet> set,
                              GuestPtr<siginfo_t> info, GuestPtr<const timespec> timeout,
                              std::size_t set_size) {
  if (set_size != sizeof(SignalSet)) return -EINVAL;
  const std::optional<SignalSet> given = call.read(set);
  if (!given) return -EFAULT;
  std::optional<Duration> longest;
  if (timeout) {
    const std::optional<timespec> time = call.read(timeout);
    if (!time) return -EFAULT;
    longest = to_duration(*time);
    if (!longest) return -EINVAL;
  }
  const SignalSet awaited = *given & ~unblockable_signals;
  if (const std::optional<siginfo_t> taken = call.process.take_signal(call.thread, awaited))
    return call.write_if_wanted(info, *taken) < 0 ? -EFAULT : taken->si_signo;
  call.thread.awaited_signals = awaited;
  return call.thread.wait_at_most(longest) ? call_waits : -EAGAIN;
}

SysResult sys_signalfd(const Call& call, Fd fd, GuestPtr<const SignalSet> set,
                       std::size_t set_size) {
  return sys_signalfd4(call, fd, set, set_size, {});
}

SysResult sys_signalfd4(const Call& call, Fd fd, GuestPtr<const SignalSet> set,
                        std::size_t set_size, Flags<signalfd_flags> flags) {
  if (set_size != sizeof(SignalSet)) return -EINVAL;
  const std::optional<SignalSet> given = call.read(set);
  if (!given) return -EFAULT;
  if (flags.unknown() != 0) return -EINVAL;
  const SignalSet signals = *given & ~unblockable_signals;
  if (fd.number == -1) {
    auto created =
        std::make_shared<SignalFile>(call.process.tree.table, signals, flags.value & SFD_NONBLOCK);
    return call.process.files.add(std::move(created), flags.has(SFD_CLOEXEC));
  }
  File* const file = call.file(fd);
  if (file == nullptr) return -EBADF;
  auto* const signal_file = dynamic_cast<SignalFile*>(file);
  if (signal_file == nullptr) return -EINVAL;
  signal_file->set_signals(signals);
  return fd.number;
}

}  // namespace piccolo::posix
