#pragma once

// System calls that send, block, catch and wait for signals.

#include <sys/signalfd.h>

#include <array>
#include <csignal>
#include <cstddef>
#include <ctime>

#include "calls/call.hpp"

namespace piccolo::posix {

inline constexpr std::array signal_names{
    NAME(SIGHUP),  NAME(SIGINT),    NAME(SIGQUIT), NAME(SIGILL),    NAME(SIGTRAP), NAME(SIGABRT),
    NAME(SIGBUS),  NAME(SIGFPE),    NAME(SIGKILL), NAME(SIGUSR1),   NAME(SIGSEGV), NAME(SIGUSR2),
    NAME(SIGPIPE), NAME(SIGALRM),   NAME(SIGTERM), NAME(SIGSTKFLT), NAME(SIGCHLD), NAME(SIGCONT),
    NAME(SIGSTOP), NAME(SIGTSTP),   NAME(SIGTTIN), NAME(SIGTTOU),   NAME(SIGURG),  NAME(SIGXCPU),
    NAME(SIGXFSZ), NAME(SIGVTALRM), NAME(SIGPROF), NAME(SIGWINCH),  NAME(SIGIO),   NAME(SIGPWR),
    NAME(SIGSYS)};
inline constexpr std::array signal_mask_changes{NAME(SIG_BLOCK), NAME(SIG_UNBLOCK),
                                                NAME(SIG_SETMASK)};
inline constexpr std::array signalfd_flags{NAME(SFD_CLOEXEC), NAME(SFD_NONBLOCK)};

using SignalNumber = Symbol<signal_names>;

SysResult sys_rt_sigaction(const Call& call, SignalNumber signal,
                           GuestPtr<const SignalAction> action, GuestPtr<SignalAction> old_action,
                           std::size_t set_size);
SysResult sys_rt_sigprocmask(const Call& call, Symbol<signal_mask_changes> how,
                             GuestPtr<const SignalSet> set, GuestPtr<SignalSet> old_set,
                             std::size_t set_size);
SysResult sys_rt_sigreturn(const Call& call);
SysResult sys_restart_syscall(const Call& call);
SysResult sys_sigaltstack(const Call& call, GuestPtr<const SignalStack> stack,
                          GuestPtr<SignalStack> old_stack);
SysResult sys_rt_sigpending(const Call& call, GuestPtr<SignalSet> set, std::size_t set_size);
SysResult sys_pause(const Call& call);
SysResult sys_rt_sigsuspend(const Call& call, GuestPtr<const SignalSet> mask, std::size_t set_size);
SysResult sys_rt_sigtimedwait(const Call& call, GuestPtr<const SignalSet> set,
                              GuestPtr<siginfo_t> info, GuestPtr<const timespec> timeout,
                              std::size_t set_size);
SysResult sys_signalfd(const Call& call, Fd fd, GuestPtr<const SignalSet> set,
                       std::size_t set_size);
SysResult sys_signalfd4(const Call& call, Fd fd, GuestPtr<const SignalSet> set,
                        std::size_t set_size, Flags<signalfd_flags> flags);

SysResult sys_kill(const Call& call, int pid, SignalNumber signal);
SysResult sys_tkill(const Call& call, int tid, SignalNumber signal);
SysResult sys_tgkill(const Call& call, int pid, int tid, SignalNumber signal);
SysResult sys_rt_sigqueueinfo(const Call& call, int pid, SignalNumber signal,
                              GuestPtr<const siginfo_t> info);
SysResult sys_rt_tgsigqueueinfo(const Call& call, int pid, int tid, SignalNumber signal,
                                GuestPtr<const siginfo_t> info);
SysResult sys_pidfd_send_signal(const Call& call, Fd pidfd, SignalNumber signal,
                                GuestPtr<const siginfo_t> info, unsigned flags);

}  // namespace piccolo::posix
