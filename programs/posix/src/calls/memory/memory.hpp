#pragma once

// The system calls for the memory of a process.

#include <linux/membarrier.h>
#include <linux/mempolicy.h>
#include <sys/ipc.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/uio.h>

#include <array>
#include <cstddef>
#include <cstdint>

#include "calls/arguments.hpp"
#include "calls/make_call.hpp"

namespace piccolo::posix {

struct Call;

// ---- map.cpp, remap.cpp ----

inline constexpr std::array protection_names{NAME(PROT_READ), NAME(PROT_WRITE), NAME(PROT_EXEC),
                                             NAME(PROT_GROWSDOWN), NAME(PROT_GROWSUP)};
inline constexpr std::array mmap_names{NAME_IN(MAP_TYPE, MAP_SHARED),
                                       NAME_IN(MAP_TYPE, MAP_PRIVATE),
                                       NAME_IN(MAP_TYPE, MAP_SHARED_VALIDATE),
                                       NAME(MAP_FIXED),
                                       NAME(MAP_ANONYMOUS),
                                       NAME(MAP_32BIT),
                                       NAME(MAP_GROWSDOWN),
                                       NAME(MAP_DENYWRITE),
                                       NAME(MAP_EXECUTABLE),
                                       NAME(MAP_LOCKED),
                                       NAME(MAP_NORESERVE),
                                       NAME(MAP_POPULATE),
                                       NAME(MAP_NONBLOCK),
                                       NAME(MAP_STACK),
                                       NAME(MAP_HUGETLB),
                                       NAME(MAP_SYNC),
                                       NAME(MAP_FIXED_NOREPLACE)};
inline constexpr std::array mremap_names{NAME(MREMAP_MAYMOVE), NAME(MREMAP_FIXED),
                                         NAME(MREMAP_DONTUNMAP)};
inline constexpr std::array msync_names{NAME(MS_ASYNC), NAME(MS_INVALIDATE), NAME(MS_SYNC)};
using Protection = Flags<protection_names, std::int64_t>;
using MmapFlags = Flags<mmap_names>;

SysResult sys_mmap(const Call& call, Address address, std::size_t size, Protection protection,
                   MmapFlags flags, Fd fd, std::uint64_t offset);
SysResult sys_munmap(const Call& call, Address address, std::size_t size);
SysResult sys_mprotect(const Call& call, Address address, std::size_t size, Protection protection);
SysResult sys_pkey_mprotect(const Call& call, Address address, std::size_t size,
                            Protection protection, int key);
SysResult sys_pkey_alloc(const Call& call, std::uint64_t flags, std::uint64_t rights);
SysResult sys_pkey_free(const Call& call, int key);
SysResult sys_msync(const Call& call, Address address, std::size_t size, Flags<msync_names> flags);
SysResult sys_brk(const Call& call, Address end);
SysResult sys_mremap(const Call& call, Address address, std::size_t old_size, std::size_t size,
                     Flags<mremap_names, std::int64_t> flags, Address wanted);

// ---- advice.cpp ----

inline constexpr int advice_dontneed_locked = 24;
inline constexpr int advice_collapse = 25;
inline constexpr std::array madvise_names{NAME(MADV_NORMAL),
                                          NAME(MADV_RANDOM),
                                          NAME(MADV_SEQUENTIAL),
                                          NAME(MADV_WILLNEED),
                                          NAME(MADV_DONTNEED),
                                          NAME(MADV_FREE),
                                          NAME(MADV_REMOVE),
                                          NAME(MADV_DONTFORK),
                                          NAME(MADV_DOFORK),
                                          NAME(MADV_MERGEABLE),
                                          NAME(MADV_UNMERGEABLE),
                                          NAME(MADV_HUGEPAGE),
                                          NAME(MADV_NOHUGEPAGE),
                                          NAME(MADV_DONTDUMP),
                                          NAME(MADV_DODUMP),
                                          NAME(MADV_WIPEONFORK),
                                          NAME(MADV_KEEPONFORK),
                                          NAME(MADV_COLD),
                                          NAME(MADV_PAGEOUT),
                                          NAME(MADV_POPULATE_READ),
                                          NAME(MADV_POPULATE_WRITE),
                                          make_name(advice_dontneed_locked, "MADV_DONTNEED_LOCKED"),
                                          make_name(advice_collapse, "MADV_COLLAPSE")};
inline constexpr std::array mlock_names{NAME(MLOCK_ONFAULT)};
inline constexpr std::array mlockall_names{NAME(MCL_CURRENT), NAME(MCL_FUTURE), NAME(MCL_ONFAULT)};

SysResult sys_madvise(const Call& call, Address address, std::size_t size,
                      Symbol<madvise_names> advice);

// ---- residence.cpp ----

SysResult sys_mincore(const Call& call, Address address, std::size_t size, Address vector);
SysResult sys_mlock(const Call& call, Address address, std::size_t size);
SysResult sys_mlock2(const Call& call, Address address, std::size_t size, Flags<mlock_names> flags);
SysResult sys_munlock(const Call& call, Address address, std::size_t size);
SysResult sys_mlockall(const Call& call, Flags<mlockall_names> flags);
SysResult sys_munlockall(const Call& call);

// ---- segments.cpp ----

inline constexpr std::array shmget_names{NAME(IPC_CREAT), NAME(IPC_EXCL), NAME(SHM_HUGETLB),
                                         NAME(SHM_NORESERVE)};
inline constexpr std::array shmat_names{NAME(SHM_RDONLY), NAME(SHM_RND), NAME(SHM_REMAP),
                                        NAME(SHM_EXEC)};
inline constexpr std::array shmctl_names{NAME(IPC_RMID), NAME(IPC_SET),      NAME(IPC_STAT),
                                         NAME(IPC_INFO), NAME(SHM_LOCK),     NAME(SHM_UNLOCK),
                                         NAME(SHM_STAT), NAME(SHM_STAT_ANY), NAME(SHM_INFO)};

SysResult sys_shmget(const Call& call, key_t key, std::size_t size, Flags<shmget_names> flags);
SysResult sys_shmat(const Call& call, int id, Address address, Flags<shmat_names> flags);
SysResult sys_shmdt(const Call& call, Address address);
SysResult sys_shmctl(const Call& call, int id, Symbol<shmctl_names> command, Address buffer);

// ---- policy.cpp ----

inline constexpr std::array get_policy_names{NAME(MPOL_F_NODE), NAME(MPOL_F_ADDR),
                                             NAME(MPOL_F_MEMS_ALLOWED)};
inline constexpr std::array mbind_names{NAME(MPOL_MF_STRICT), NAME(MPOL_MF_MOVE),
                                        NAME(MPOL_MF_MOVE_ALL)};
using NodeMask = GuestPtr<const std::uint64_t>;

SysResult sys_set_mempolicy(const Call& call, int mode, NodeMask nodes, std::uint64_t bits);
SysResult sys_get_mempolicy(const Call& call, GuestPtr<int> mode, GuestPtr<std::uint64_t> nodes,
                            std::uint64_t bits, Address address,
                            Flags<get_policy_names, std::int64_t> flags);
SysResult sys_mbind(const Call& call, Address address, std::size_t size, int mode, NodeMask nodes,
                    std::uint64_t bits, Flags<mbind_names> flags);
SysResult sys_migrate_pages(const Call& call, pid_t pid, std::uint64_t bits, NodeMask from,
                            NodeMask to);
SysResult sys_move_pages(const Call& call, pid_t pid, std::size_t count,
                         GuestPtr<const std::uint64_t> pages, GuestPtr<const int> nodes,
                         GuestPtr<int> status, Flags<mbind_names> flags);

// ---- other_threads.cpp ----

inline constexpr std::array membarrier_names{
    NAME(MEMBARRIER_CMD_QUERY),
    NAME(MEMBARRIER_CMD_GLOBAL),
    NAME(MEMBARRIER_CMD_GLOBAL_EXPEDITED),
    NAME(MEMBARRIER_CMD_REGISTER_GLOBAL_EXPEDITED),
    NAME(MEMBARRIER_CMD_PRIVATE_EXPEDITED),
    NAME(MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED),
    NAME(MEMBARRIER_CMD_PRIVATE_EXPEDITED_SYNC_CORE),
    NAME(MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED_SYNC_CORE),
    NAME(MEMBARRIER_CMD_PRIVATE_EXPEDITED_RSEQ),
    NAME(MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED_RSEQ)};

SysResult sys_membarrier(const Call& call, Symbol<membarrier_names> command, unsigned flags,
                         int processor);
SysResult sys_process_vm_readv(const Call& call, pid_t pid, GuestPtr<const iovec> local,
                               std::size_t local_count, GuestPtr<const iovec> remote,
                               std::size_t remote_count, std::uint64_t flags);
SysResult sys_process_vm_writev(const Call& call, pid_t pid, GuestPtr<const iovec> local,
                                std::size_t local_count, GuestPtr<const iovec> remote,
                                std::size_t remote_count, std::uint64_t flags);

}  // namespace piccolo::posix
