#pragma once

// System calls that start, end and wait for processes and threads, and that tell their ids.

#include <asm/prctl.h>
#include <fcntl.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <array>
#include <csignal>
#include <cstddef>
#include <cstdint>

#include "calls/call.hpp"

namespace piccolo::posix {

// ---- clone.cpp ----

inline constexpr std::array clone_flags{NAME(CLONE_VM),
                                        NAME(CLONE_FS),
                                        NAME(CLONE_FILES),
                                        NAME(CLONE_SIGHAND),
                                        NAME(CLONE_PIDFD),
                                        NAME(CLONE_PTRACE),
                                        NAME(CLONE_VFORK),
                                        NAME(CLONE_PARENT),
                                        NAME(CLONE_THREAD),
                                        NAME(CLONE_NEWNS),
                                        NAME(CLONE_SYSVSEM),
                                        NAME(CLONE_SETTLS),
                                        NAME(CLONE_PARENT_SETTID),
                                        NAME(CLONE_CHILD_CLEARTID),
                                        NAME(CLONE_DETACHED),
                                        NAME(CLONE_UNTRACED),
                                        NAME(CLONE_CHILD_SETTID),
                                        NAME(CLONE_NEWCGROUP),
                                        NAME(CLONE_NEWUTS),
                                        NAME(CLONE_NEWIPC),
                                        NAME(CLONE_NEWUSER),
                                        NAME(CLONE_NEWPID),
                                        NAME(CLONE_NEWNET),
                                        NAME(CLONE_IO),
                                        NAME_IN(CSIGNAL, SIGCHLD)};

// struct clone_args.
struct CloneArguments {
  std::uint64_t flags = 0;
  std::uint64_t pidfd = 0;
  std::uint64_t child_tid = 0;
  std::uint64_t parent_tid = 0;
  std::uint64_t exit_signal = 0;
  std::uint64_t stack = 0;
  std::uint64_t stack_size = 0;
  std::uint64_t tls = 0;
  std::uint64_t set_tid = 0;
  std::uint64_t set_tid_size = 0;
  std::uint64_t cgroup = 0;
};

SysResult sys_clone(const Call& call, Flags<clone_flags, std::uint32_t> flags, Address stack,
                    Address parent_tid, Address child_tid, Address tls);
SysResult sys_clone3(const Call& call, GuestPtr<const CloneArguments> arguments, std::size_t size);
SysResult sys_fork(const Call& call);
SysResult sys_vfork(const Call& call);
SysResult sys_exit(const Call& call, int code);
SysResult sys_exit_group(const Call& call, int code);

// ---- exec.cpp ----

inline constexpr std::array execveat_flags{NAME(AT_EMPTY_PATH), NAME(AT_SYMLINK_NOFOLLOW)};

SysResult sys_execve(const Call& call, GuestString path, GuestPtr<const GuestString> arguments,
                     GuestPtr<const GuestString> environment);
SysResult sys_execveat(const Call& call, DirFd directory, GuestString path,
                       GuestPtr<const GuestString> arguments,
                       GuestPtr<const GuestString> environment, Flags<execveat_flags> flags);
SysResult sys_end_of_linking(const Call& call);

// ---- wait.cpp ----

inline constexpr std::array wait_options{NAME(WNOHANG),    NAME(WUNTRACED), NAME(WEXITED),
                                         NAME(WCONTINUED), NAME(WNOWAIT),   NAME(__WNOTHREAD),
                                         NAME(__WALL),     NAME(__WCLONE)};
inline constexpr int wait_for_pidfd = 3;
inline constexpr std::array wait_id_types{NAME(P_ALL), NAME(P_PID), NAME(P_PGID),
                                          make_name(wait_for_pidfd, "P_PIDFD")};
using WaitOptions = Flags<wait_options, std::uint32_t>;

SysResult sys_wait4(const Call& call, int pid, GuestPtr<int> status, WaitOptions options,
                    GuestPtr<rusage> usage);
SysResult sys_waitid(const Call& call, Symbol<wait_id_types> type, int id, GuestPtr<siginfo_t> info,
                     WaitOptions options, GuestPtr<rusage> usage);

// ---- ids.cpp ----

inline constexpr std::array pidfd_flags{make_name(O_NONBLOCK, "PIDFD_NONBLOCK")};

// Also true for a zombie, and for init.
bool process_exists(const ProcessTable& table, int pid) noexcept;
// The process that a pidfd refers to. 0 for other files, and for null.
int process_of_file(const File* file) noexcept;

SysResult sys_getpid(const Call& call);
SysResult sys_getppid(const Call& call);
SysResult sys_gettid(const Call& call);
SysResult sys_getpgrp(const Call& call);
SysResult sys_getpgid(const Call& call, int pid);
SysResult sys_setpgid(const Call& call, int pid, int group);
SysResult sys_getsid(const Call& call, int pid);
SysResult sys_setsid(const Call& call);
SysResult sys_pidfd_open(const Call& call, int pid, Flags<pidfd_flags> flags);
SysResult sys_pidfd_getfd(const Call& call, Fd pidfd, int target, unsigned flags);

// ---- prctl.cpp ----

inline constexpr std::array prctl_options{NAME(PR_SET_PDEATHSIG),
                                          NAME(PR_GET_PDEATHSIG),
                                          NAME(PR_GET_DUMPABLE),
                                          NAME(PR_SET_DUMPABLE),
                                          NAME(PR_GET_KEEPCAPS),
                                          NAME(PR_SET_KEEPCAPS),
                                          NAME(PR_GET_TIMING),
                                          NAME(PR_SET_TIMING),
                                          NAME(PR_SET_NAME),
                                          NAME(PR_GET_NAME),
                                          NAME(PR_GET_SECCOMP),
                                          NAME(PR_SET_SECCOMP),
                                          NAME(PR_CAPBSET_READ),
                                          NAME(PR_CAPBSET_DROP),
                                          NAME(PR_GET_TSC),
                                          NAME(PR_SET_TSC),
                                          NAME(PR_GET_SECUREBITS),
                                          NAME(PR_SET_SECUREBITS),
                                          NAME(PR_SET_TIMERSLACK),
                                          NAME(PR_GET_TIMERSLACK),
                                          NAME(PR_TASK_PERF_EVENTS_DISABLE),
                                          NAME(PR_TASK_PERF_EVENTS_ENABLE),
                                          NAME(PR_MCE_KILL),
                                          NAME(PR_MCE_KILL_GET),
                                          NAME(PR_SET_MM),
                                          NAME(PR_SET_CHILD_SUBREAPER),
                                          NAME(PR_GET_CHILD_SUBREAPER),
                                          NAME(PR_SET_NO_NEW_PRIVS),
                                          NAME(PR_GET_NO_NEW_PRIVS),
                                          NAME(PR_GET_TID_ADDRESS),
                                          NAME(PR_SET_THP_DISABLE),
                                          NAME(PR_GET_THP_DISABLE),
                                          NAME(PR_CAP_AMBIENT),
                                          NAME(PR_GET_SPECULATION_CTRL),
                                          NAME(PR_SET_SPECULATION_CTRL),
                                          NAME(PR_SET_IO_FLUSHER),
                                          NAME(PR_GET_IO_FLUSHER),
                                          NAME(PR_SET_SYSCALL_USER_DISPATCH),
                                          NAME(PR_SET_PTRACER),
                                          NAME(PR_SET_VMA)};
inline constexpr std::array arch_prctl_options{
    NAME(ARCH_SET_GS),         NAME(ARCH_SET_FS),         NAME(ARCH_GET_FS),
    NAME(ARCH_GET_GS),         NAME(ARCH_GET_CPUID),      NAME(ARCH_SET_CPUID),
    NAME(ARCH_GET_XCOMP_SUPP), NAME(ARCH_GET_XCOMP_PERM), NAME(ARCH_REQ_XCOMP_PERM)};

SysResult sys_prctl(const Call& call, Symbol<prctl_options> option, std::uint64_t first,
                    std::uint64_t second, std::uint64_t third, std::uint64_t fourth);
SysResult sys_arch_prctl(const Call& call, Symbol<arch_prctl_options> option, Address address);

}  // namespace piccolo::posix
