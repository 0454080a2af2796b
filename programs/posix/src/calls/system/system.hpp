#pragma once

// Ids, limits, scheduling, and questions about the machine.

#include <linux/capability.h>
#include <sched.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/types.h>
#include <sys/utsname.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <ctime>

#include "calls/arguments.hpp"
#include "calls/make_call.hpp"

#ifndef CLONE_NEWTIME  // before glibc 2.36
#define CLONE_NEWTIME 0x00000080
#endif

namespace piccolo::posix {

struct Call;

inline constexpr std::array resource_names{
    NAME(RLIMIT_CPU),      NAME(RLIMIT_FSIZE), NAME(RLIMIT_DATA),   NAME(RLIMIT_STACK),
    NAME(RLIMIT_CORE),     NAME(RLIMIT_RSS),   NAME(RLIMIT_NPROC),  NAME(RLIMIT_NOFILE),
    NAME(RLIMIT_MEMLOCK),  NAME(RLIMIT_AS),    NAME(RLIMIT_LOCKS),  NAME(RLIMIT_SIGPENDING),
    NAME(RLIMIT_MSGQUEUE), NAME(RLIMIT_NICE),  NAME(RLIMIT_RTPRIO), NAME(RLIMIT_RTTIME)};
inline constexpr std::array priority_targets{NAME(PRIO_PROCESS), NAME(PRIO_PGRP), NAME(PRIO_USER)};
inline constexpr std::array policy_names{NAME(SCHED_OTHER), NAME(SCHED_FIFO), NAME(SCHED_RR),
                                         NAME(SCHED_BATCH), NAME(SCHED_IDLE), NAME(SCHED_DEADLINE)};
inline constexpr std::array getrandom_flags{NAME(GRND_NONBLOCK), NAME(GRND_RANDOM),
                                            NAME(GRND_INSECURE)};
inline constexpr std::array unshare_flags{
    NAME(CLONE_VM),     NAME(CLONE_FS),      NAME(CLONE_FILES),   NAME(CLONE_SIGHAND),
    NAME(CLONE_THREAD), NAME(CLONE_SYSVSEM), NAME(CLONE_NEWNS),   NAME(CLONE_NEWCGROUP),
    NAME(CLONE_NEWUTS), NAME(CLONE_NEWIPC),  NAME(CLONE_NEWUSER), NAME(CLONE_NEWPID),
    NAME(CLONE_NEWNET), NAME(CLONE_NEWTIME)};

using Resource = Symbol<resource_names>;
using Policy = Symbol<policy_names>;

// struct sched_attr of sched_setattr(2).
struct SchedulingAttributes {
  std::uint32_t size = 0;
  std::uint32_t policy = 0;
  std::uint64_t flags = 0;
  std::int32_t nice = 0;
  std::uint32_t priority = 0;
  std::uint64_t runtime = 0;
  std::uint64_t deadline = 0;
  std::uint64_t period = 0;
  std::uint32_t least_utilisation = 0;
  std::uint32_t most_utilisation = 0;
};

// ---- credentials.cpp ----
enum class IdKind : std::uint8_t { user, group };

// getuid(2), geteuid(2), getresuid(2), setuid(2), setreuid(2), setresuid(2) and setfsuid(2), or the
// same calls for groups.
template <IdKind Kind>
struct IdCalls {
  static SysResult get_real(const Call& call);
  static SysResult get_effective(const Call& call);
  static SysResult get_all(const Call& call, GuestPtr<uid_t> real, GuestPtr<uid_t> effective,
                           GuestPtr<uid_t> saved);
  static SysResult set(const Call& call, int id);
  static SysResult set_real_and_effective(const Call& call, int real, int effective);
  static SysResult set_all(const Call& call, int real, int effective, int saved);
  static SysResult set_for_files(const Call& call, int id);
};
extern template struct IdCalls<IdKind::user>;
extern template struct IdCalls<IdKind::group>;
using UserCalls = IdCalls<IdKind::user>;
using GroupCalls = IdCalls<IdKind::group>;

SysResult sys_getgroups(const Call& call, int size, GuestPtr<gid_t> groups);
SysResult sys_setgroups(const Call& call, int size, GuestPtr<const gid_t> groups);
SysResult sys_capget(const Call& call, GuestPtr<__user_cap_header_struct> header,
                     GuestPtr<__user_cap_data_struct> data);
SysResult sys_capset(const Call& call, GuestPtr<__user_cap_header_struct> header,
                     GuestPtr<const __user_cap_data_struct> data);

// ---- limits.cpp ----
SysResult sys_getrlimit(const Call& call, Resource resource, GuestPtr<rlimit> limit);
SysResult sys_setrlimit(const Call& call, Resource resource, GuestPtr<const rlimit> limit);
SysResult sys_prlimit64(const Call& call, pid_t pid, Resource resource,
                        GuestPtr<const rlimit> limit, GuestPtr<rlimit> old_limit);

// ---- priorities.cpp ----
SysResult sys_getpriority(const Call& call, Symbol<priority_targets> which, int who);
SysResult sys_setpriority(const Call& call, Symbol<priority_targets> which, int who, int nice);
SysResult sys_ioprio_get(const Call& call, int which, int who);
SysResult sys_ioprio_set(const Call& call, int which, int who, int priority);

// ---- scheduling.cpp ----
SysResult sys_sched_getscheduler(const Call& call, pid_t tid);
SysResult sys_sched_setscheduler(const Call& call, pid_t tid, Policy policy,
                                 GuestPtr<const int> priority);
SysResult sys_sched_getparam(const Call& call, pid_t tid, GuestPtr<int> priority);
SysResult sys_sched_setparam(const Call& call, pid_t tid, GuestPtr<const int> priority);
SysResult sys_sched_getattr(const Call& call, pid_t tid, GuestPtr<SchedulingAttributes> attributes,
                            unsigned size, unsigned flags);
SysResult sys_sched_setattr(const Call& call, pid_t tid, GuestPtr<SchedulingAttributes> attributes,
                            unsigned flags);
SysResult sys_sched_get_priority_max(const Call& call, Policy policy);
SysResult sys_sched_get_priority_min(const Call& call, Policy policy);
SysResult sys_sched_rr_get_interval(const Call& call, pid_t tid, GuestPtr<timespec> interval);
SysResult sys_sched_getaffinity(const Call& call, pid_t tid, unsigned size,
                                GuestPtr<std::uint64_t> mask);
SysResult sys_sched_setaffinity(const Call& call, pid_t tid, unsigned size,
                                GuestPtr<const std::uint64_t> mask);
SysResult sys_getcpu(const Call& call, GuestPtr<unsigned> processor, GuestPtr<unsigned> node);

// ---- machine.cpp ----
SysResult sys_uname(const Call& call, GuestPtr<utsname> names);
SysResult sys_sysinfo(const Call& call, GuestPtr<struct sysinfo> about);
SysResult sys_getrandom(const Call& call, GuestPtr<std::byte> into, std::size_t size,
                        Flags<getrandom_flags> flags);
SysResult sys_personality(const Call& call, unsigned wanted);
SysResult sys_unshare(const Call& call, Flags<unshare_flags, std::uint64_t> flags);
// For numbers that Linux has reserved or given up.
SysResult sys_ni_syscall(const Call& call);

}  // namespace piccolo::posix
