#include "starts/call_kinds.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/futex.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>

#include <algorithm>
#include <initializer_list>

#include "fs/stored_inode.hpp"

namespace piccolo::posix {
namespace {

using enum CallKind;

bool is_among(std::uint64_t value, std::initializer_list<int> values) noexcept {
  return std::ranges::find(values, static_cast<int>(value)) != values.end();
}

CallKind only_if(bool is_allowed, CallKind kind) noexcept { return is_allowed ? kind : outside; }

const Dentry* name_of_descriptor(const Process& process, std::uint64_t descriptor) noexcept {
  const File* const file = process.files.find(static_cast<int>(descriptor));
  return file == nullptr ? nullptr : file->dentry.get();
}

// The saved memory outlives the page cache, so it can only map files of the real machine.
CallKind kind_of_mmap(const Process& process, const CpuState& cpu, const StartTransaction& start) {
  if ((cpu.r10 & MAP_LOCKED) != 0) return outside;
  const bool is_private = (cpu.r10 & MAP_TYPE) == MAP_PRIVATE;
  if ((cpu.r10 & MAP_ANONYMOUS) != 0) return only_if(is_private, own);
  const Dentry* const name = name_of_descriptor(process, cpu.r8);
  const StoredInode* const file = name == nullptr ? nullptr : name->inode().stored();
  return only_if(file != nullptr && !start.is_inherited(cpu.r8) &&
                     (is_private || file->metadata.origin.is_installed),
                 own);
}

CallKind kind_of_open(std::uint64_t flags) noexcept {
  return only_if((flags & (O_ACCMODE | O_CREAT | O_TRUNC | O_DIRECT)) == O_RDONLY, change);
}

// glibc finds the stack of the main thread in /proc/self/maps, which describes the memory.
CallKind kind_of_transfer(const Process& process, const CpuState& cpu,
                          const StartTransaction& start) {
  if (start.is_inherited(cpu.rdi))
    return only_if(cpu.rax == SYS_lseek && cpu.rsi == 0 && cpu.rdx == SEEK_CUR, query);
  const Dentry* const name = name_of_descriptor(process, cpu.rdi);
  if (name != nullptr && name->name() == "maps" &&
      name->path() == fmt::format("/proc/{}/maps", process.id))
    return own;
  return cpu.rax == SYS_pread64 ? query : change;
}

CallKind kind_of_control(const CpuState& cpu) noexcept {
  if (cpu.rax == SYS_ioctl) {
    if (is_among(cpu.rsi, {TCGETS, TIOCGWINSZ})) return query;
    return only_if(is_among(cpu.rsi, {FIOCLEX, FIONCLEX, FIONBIO}), change);
  }
  if (is_among(cpu.rsi, {F_GETFD, F_GETFL})) return query;
  if (cpu.rsi == F_SETFL) return only_if((cpu.rdx & O_ASYNC) == 0, change);
  return only_if(is_among(cpu.rsi, {F_SETFD, F_DUPFD, F_DUPFD_CLOEXEC}), change);
}

CallKind kind_of_clone(Process& process, const CpuState& cpu) {
  const std::uint64_t flags =
      cpu.rax == SYS_clone ? cpu.rdi : process.read_value<std::uint64_t>(cpu.rdi).value_or(0);
  return only_if((flags & CLONE_THREAD) != 0 && process.threads().size() < threads_of_start_max,
                 own);
}

CallKind kind_by_arguments(Process& process, const CpuState& cpu, const StartTransaction& start) {
  switch (cpu.rax) {
    case SYS_mmap:
      return kind_of_mmap(process, cpu, start);
    case SYS_open:
      return kind_of_open(cpu.rsi);
    case SYS_openat:
      return kind_of_open(cpu.rdx);
    case SYS_read:
    case SYS_pread64:
    case SYS_write:
    case SYS_lseek:
    case SYS_getdents64:
      return kind_of_transfer(process, cpu, start);
    case SYS_close:
    case SYS_epoll_wait:
    case SYS_epoll_pwait:
      return only_if(!start.is_inherited(cpu.rdi), change);
    case SYS_epoll_ctl:
      return only_if(!start.is_inherited(cpu.rdi) && !start.is_inherited(cpu.rdx), change);
    case SYS_ioctl:
    case SYS_fcntl:
      return kind_of_control(cpu);
    case SYS_clone:
    case SYS_clone3:
      return kind_of_clone(process, cpu);
    case SYS_futex:
      return only_if(is_among(cpu.rsi & static_cast<unsigned>(FUTEX_CMD_MASK),
                              {FUTEX_WAIT, FUTEX_WAKE, FUTEX_WAIT_BITSET, FUTEX_WAKE_BITSET}),
                     own);
    case SYS_clock_gettime:  // processor time includes that before execve(2)
      return is_among(cpu.rdi, {CLOCK_REALTIME, CLOCK_REALTIME_COARSE, CLOCK_MONOTONIC,
                                CLOCK_MONOTONIC_COARSE, CLOCK_MONOTONIC_RAW, CLOCK_BOOTTIME})
                 ? own
                 : query;
    case SYS_prlimit64:
      if (cpu.rdi != 0 || cpu.rdx == 0) return only_if(cpu.rdi == 0, query);
      return only_if(is_among(cpu.rsi, {RLIMIT_NOFILE, RLIMIT_CORE}), change);
    case SYS_prctl:
      return only_if(is_among(cpu.rdi, {PR_SET_NAME, PR_GET_NAME}), own);
    case SYS_sched_getaffinity:
      return only_if(cpu.rdi == 0 || process.find_thread(static_cast<int>(cpu.rdi)) != nullptr,
                     own);
    default:
      return outside;
  }
}

}  // namespace

CallKind kind_of_call(Process& process, const Thread& thread, const StartTransaction& start) {
  const std::uint64_t call = thread.cpu.rax;
  if (is_among(call, {SYS_brk,          SYS_munmap,          SYS_mprotect,
                      SYS_mremap,       SYS_madvise,         SYS_pkey_alloc,
                      SYS_getrandom,    SYS_gettimeofday,    SYS_time,
                      SYS_clock_getres, SYS_sysinfo,         SYS_getpid,
                      SYS_gettid,       SYS_rt_sigprocmask,  SYS_sigaltstack,
                      SYS_rseq,         SYS_set_robust_list, SYS_sched_yield,
                      SYS_getcpu,       SYS_io_uring_setup}))
    return own;
  if (is_among(call, {SYS_stat,      SYS_lstat,     SYS_fstat,      SYS_newfstatat, SYS_statx,
                      SYS_access,    SYS_faccessat, SYS_faccessat2, SYS_readlink,   SYS_readlinkat,
                      SYS_getcwd,    SYS_getuid,    SYS_geteuid,    SYS_getgid,     SYS_getegid,
                      SYS_getgroups, SYS_capget,    SYS_getppid,    SYS_uname,      SYS_getrlimit,
                      SYS_getrusage}))
    return query;
  if (is_among(call, {SYS_rt_sigaction, SYS_epoll_create1, SYS_eventfd2, SYS_pipe2, SYS_dup,
                      SYS_chdir, SYS_umask}))
    return change;
  return kind_by_arguments(process, thread.cpu, start);
}

}  // namespace piccolo::posix
