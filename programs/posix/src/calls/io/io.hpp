#pragma once

// The system calls for descriptors: reading, writing, copying, controlling and waiting.

#include <fcntl.h>
#include <linux/aio_abi.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdint>

#include "calls/arguments.hpp"
#include "calls/make_call.hpp"

namespace piccolo::posix {

struct Call;

// ---- read_write.cpp ----

inline constexpr std::array transfer_flags{NAME(RWF_HIPRI), NAME(RWF_DSYNC), NAME(RWF_SYNC),
                                           NAME(RWF_NOWAIT), NAME(RWF_APPEND)};
inline constexpr std::array seek_origins{NAME(SEEK_SET), NAME(SEEK_CUR), NAME(SEEK_END),
                                         NAME(SEEK_DATA), NAME(SEEK_HOLE)};
inline constexpr std::array file_advice{NAME(POSIX_FADV_NORMAL),     NAME(POSIX_FADV_RANDOM),
                                        NAME(POSIX_FADV_SEQUENTIAL), NAME(POSIX_FADV_WILLNEED),
                                        NAME(POSIX_FADV_DONTNEED),   NAME(POSIX_FADV_NOREUSE)};

SysResult sys_read(const Call& call, Fd fd, GuestPtr<std::byte> into, std::size_t size);
SysResult sys_pread64(const Call& call, Fd fd, GuestPtr<std::byte> into, std::size_t size,
                      off_t offset);
SysResult sys_readv(const Call& call, Fd fd, GuestPtr<iovec> vectors, unsigned count);
SysResult sys_preadv(const Call& call, Fd fd, GuestPtr<iovec> vectors, unsigned count,
                     off_t offset);
SysResult sys_preadv2(const Call& call, Fd fd, GuestPtr<iovec> vectors, unsigned count,
                      off_t offset, off_t unused, Flags<transfer_flags> flags);
SysResult sys_write(const Call& call, Fd fd, GuestPtr<const std::byte> data, std::size_t size);
SysResult sys_pwrite64(const Call& call, Fd fd, GuestPtr<const std::byte> data, std::size_t size,
                       off_t offset);
SysResult sys_writev(const Call& call, Fd fd, GuestPtr<const iovec> vectors, unsigned count);
SysResult sys_pwritev(const Call& call, Fd fd, GuestPtr<const iovec> vectors, unsigned count,
                      off_t offset);
SysResult sys_pwritev2(const Call& call, Fd fd, GuestPtr<const iovec> vectors, unsigned count,
                       off_t offset, off_t unused, Flags<transfer_flags> flags);
SysResult sys_lseek(const Call& call, Fd fd, off_t offset, Symbol<seek_origins> origin);
SysResult sys_fadvise64(const Call& call, Fd fd, off_t offset, off_t size,
                        Symbol<file_advice> advice);
SysResult sys_readahead(const Call& call, Fd fd, off_t offset, std::size_t size);

// ---- descriptors.cpp ----

inline constexpr std::array close_on_exec_flag{NAME(O_CLOEXEC)};
inline constexpr std::array close_range_flags{NAME(CLOSE_RANGE_UNSHARE), NAME(CLOSE_RANGE_CLOEXEC)};
inline constexpr std::array pipe_flags{NAME(O_CLOEXEC), NAME(O_DIRECT), NAME(O_NONBLOCK)};
inline constexpr std::array eventfd_flags{NAME(EFD_SEMAPHORE), NAME(EFD_CLOEXEC),
                                          NAME(EFD_NONBLOCK)};

SysResult sys_close(const Call& call, Fd fd);
SysResult sys_close_range(const Call& call, unsigned first, unsigned last,
                          Flags<close_range_flags> flags);
SysResult sys_dup(const Call& call, Fd fd);
SysResult sys_dup2(const Call& call, Fd fd, Fd to);
SysResult sys_dup3(const Call& call, Fd fd, Fd to, Flags<close_on_exec_flag> flags);
SysResult sys_pipe(const Call& call, GuestPtr<std::array<int, 2>> ends);
SysResult sys_pipe2(const Call& call, GuestPtr<std::array<int, 2>> ends, Flags<pipe_flags> flags);
SysResult sys_eventfd(const Call& call, unsigned value);
SysResult sys_eventfd2(const Call& call, unsigned value, Flags<eventfd_flags> flags);

// ---- fcntl.cpp, ioctl.cpp, locks.cpp ----

// clang-format off
inline constexpr std::array fcntl_commands{
    NAME(F_DUPFD), NAME(F_GETFD), NAME(F_SETFD), NAME(F_GETFL), NAME(F_SETFL), NAME(F_GETLK),
    NAME(F_SETLK), NAME(F_SETLKW), NAME(F_SETOWN), NAME(F_GETOWN), NAME(F_SETSIG), NAME(F_GETSIG),
    NAME(F_SETOWN_EX), NAME(F_GETOWN_EX), NAME(F_OFD_GETLK), NAME(F_OFD_SETLK), NAME(F_OFD_SETLKW),
    NAME(F_SETLEASE), NAME(F_GETLEASE), NAME(F_NOTIFY), NAME(F_DUPFD_CLOEXEC), NAME(F_SETPIPE_SZ),
    NAME(F_GETPIPE_SZ), NAME(F_ADD_SEALS), NAME(F_GET_SEALS), NAME(F_GET_RW_HINT),
    NAME(F_SET_RW_HINT)};
inline constexpr std::array ioctl_requests{
    NAME(FIONREAD), NAME(FIONBIO), NAME(FIOASYNC), NAME(FIOCLEX), NAME(FIONCLEX), NAME(FIOQSIZE),
    NAME(TCGETS), NAME(TCSETS), NAME(TCSETSW), NAME(TCSETSF), NAME(TCFLSH), NAME(TCXONC),
    NAME(TCSBRK), NAME(TIOCGWINSZ), NAME(TIOCSWINSZ), NAME(TIOCGPGRP), NAME(TIOCSPGRP),
    NAME(TIOCGSID), NAME(TIOCSCTTY), NAME(TIOCNOTTY), NAME(TIOCOUTQ), NAME(TIOCPKT), NAME(TIOCGPTN),
    NAME(TIOCSPTLCK), NAME(TIOCGPTPEER), NAME(SIOCGIFCONF), NAME(SIOCGIFFLAGS), NAME(SIOCGIFADDR),
    NAME(SIOCGIFINDEX), NAME(SIOCGIFNAME), NAME(SIOCGIFHWADDR), NAME(SIOCGIFMTU)};
// clang-format on
inline constexpr std::array flock_operations{NAME(LOCK_SH), NAME(LOCK_EX), NAME(LOCK_NB),
                                             NAME(LOCK_UN)};

SysResult sys_fcntl(const Call& call, Fd fd, Symbol<fcntl_commands> command,
                    std::uint64_t argument);
SysResult sys_ioctl(const Call& call, Fd fd, Symbol<ioctl_requests, std::uint32_t> request,
                    Address argument);
SysResult sys_flock(const Call& call, Fd fd, Flags<flock_operations> operation);

// ---- poll.cpp, epoll.cpp ----

inline constexpr std::array epoll_flags{NAME(EPOLL_CLOEXEC)};
inline constexpr std::array epoll_operations{NAME(EPOLL_CTL_ADD), NAME(EPOLL_CTL_DEL),
                                             NAME(EPOLL_CTL_MOD)};
using SignalMaskPtr = GuestPtr<const std::uint64_t>;
using DescriptorSetPtr = GuestPtr<std::uint64_t>;
struct SignalMaskArgument {
  SignalMaskPtr mask;
  std::size_t size = 0;
};

SysResult sys_poll(const Call& call, GuestPtr<pollfd> files, unsigned count, int timeout);
SysResult sys_ppoll(const Call& call, GuestPtr<pollfd> files, unsigned count,
                    GuestPtr<timespec> timeout, SignalMaskPtr mask, std::size_t mask_size);
SysResult sys_select(const Call& call, int end, DescriptorSetPtr readable,
                     DescriptorSetPtr writable, DescriptorSetPtr exceptional,
                     GuestPtr<timeval> timeout);
SysResult sys_pselect6(const Call& call, int end, DescriptorSetPtr readable,
                       DescriptorSetPtr writable, DescriptorSetPtr exceptional,
                       GuestPtr<timespec> timeout, GuestPtr<const SignalMaskArgument> mask);
SysResult sys_epoll_create(const Call& call, int size);
SysResult sys_epoll_create1(const Call& call, Flags<epoll_flags> flags);
SysResult sys_epoll_ctl(const Call& call, Fd fd, Symbol<epoll_operations> operation, Fd target,
                        GuestPtr<const epoll_event> event);
SysResult sys_epoll_wait(const Call& call, Fd fd, GuestPtr<epoll_event> events, int most,
                         int timeout);
SysResult sys_epoll_pwait(const Call& call, Fd fd, GuestPtr<epoll_event> events, int most,
                          int timeout, SignalMaskPtr mask, std::size_t mask_size);
SysResult sys_epoll_pwait2(const Call& call, Fd fd, GuestPtr<epoll_event> events, int most,
                           GuestPtr<const timespec> timeout, SignalMaskPtr mask,
                           std::size_t mask_size);

// ---- splice.cpp ----

inline constexpr std::array splice_flags{NAME(SPLICE_F_MOVE), NAME(SPLICE_F_NONBLOCK),
                                         NAME(SPLICE_F_MORE), NAME(SPLICE_F_GIFT)};

SysResult sys_sendfile(const Call& call, Fd to, Fd from, GuestPtr<off_t> offset, std::size_t size);
SysResult sys_splice(const Call& call, Fd from, GuestPtr<off_t> from_offset, Fd to,
                     GuestPtr<off_t> to_offset, std::size_t size, Flags<splice_flags> flags);
SysResult sys_tee(const Call& call, Fd from, Fd to, std::size_t size, Flags<splice_flags> flags);
SysResult sys_vmsplice(const Call& call, Fd fd, GuestPtr<const iovec> vectors, unsigned count,
                       Flags<splice_flags> flags);
SysResult sys_copy_file_range(const Call& call, Fd from, GuestPtr<off_t> from_offset, Fd to,
                              GuestPtr<off_t> to_offset, std::size_t size, unsigned flags);

// ---- aio_ring.cpp, aio_submit.cpp ----

SysResult sys_io_setup(const Call& call, unsigned events, GuestPtr<aio_context_t> context);
SysResult sys_io_destroy(const Call& call, Address context);
SysResult sys_io_submit(const Call& call, Address context, long count,
                        GuestPtr<const GuestPtr<iocb>> requests);
SysResult sys_io_cancel(const Call& call, Address context, GuestPtr<const iocb> request,
                        Address unused);
SysResult sys_io_getevents(const Call& call, Address context, long least, long most,
                           GuestPtr<io_event> events, GuestPtr<const timespec> timeout);
SysResult sys_io_pgetevents(const Call& call, Address context, long least, long most,
                            GuestPtr<io_event> events, GuestPtr<const timespec> timeout,
                            GuestPtr<const SignalMaskArgument> mask);

}  // namespace piccolo::posix
