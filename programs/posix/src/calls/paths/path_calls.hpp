#pragma once

// The system calls that take a path, and those for the status, size and attributes of open files.

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/time.h>
#include <sys/xattr.h>
#include <unistd.h>
#include <utime.h>

#include <array>
#include <cstddef>
#include <cstdio>

#include "calls/arguments.hpp"
#include "calls/make_call.hpp"

namespace piccolo::posix {

struct Call;

// clang-format off
inline constexpr std::array open_flag_names{
    NAME_IN(O_ACCMODE, O_RDONLY), NAME_IN(O_ACCMODE, O_WRONLY), NAME_IN(O_ACCMODE, O_RDWR),
    NAME(O_CREAT), NAME(O_EXCL), NAME(O_NOCTTY), NAME(O_TRUNC), NAME(O_APPEND), NAME(O_NONBLOCK),
    NAME(O_SYNC), NAME(O_DSYNC), NAME(O_ASYNC), NAME(O_DIRECT), make_name(0100000, "O_LARGEFILE"),
    NAME(O_TMPFILE), NAME(O_DIRECTORY), NAME(O_NOFOLLOW), NAME(O_NOATIME), NAME(O_CLOEXEC),
    NAME(O_PATH)};
inline constexpr std::array lookup_flag_names{NAME(AT_SYMLINK_NOFOLLOW), NAME(AT_EMPTY_PATH)};
inline constexpr std::array status_flag_names{
    NAME(AT_SYMLINK_NOFOLLOW), NAME(AT_EMPTY_PATH), NAME(AT_NO_AUTOMOUNT),
    NAME(AT_STATX_FORCE_SYNC), NAME(AT_STATX_DONT_SYNC)};
inline constexpr std::array permission_names{NAME(R_OK), NAME(W_OK), NAME(X_OK)};
inline constexpr std::array access_flag_names{
    NAME(AT_SYMLINK_NOFOLLOW), NAME(AT_EMPTY_PATH), NAME(AT_EACCESS)};
inline constexpr std::array link_flag_names{NAME(AT_SYMLINK_FOLLOW), NAME(AT_EMPTY_PATH)};
inline constexpr std::array unlink_flag_names{NAME(AT_REMOVEDIR)};
inline constexpr std::array rename_flag_names{
    NAME(RENAME_NOREPLACE), NAME(RENAME_EXCHANGE), NAME(RENAME_WHITEOUT)};
inline constexpr std::array allocation_names{
    NAME(FALLOC_FL_KEEP_SIZE), NAME(FALLOC_FL_PUNCH_HOLE), NAME(FALLOC_FL_COLLAPSE_RANGE),
    NAME(FALLOC_FL_ZERO_RANGE), NAME(FALLOC_FL_INSERT_RANGE)};
inline constexpr std::array range_sync_names{
    NAME(SYNC_FILE_RANGE_WAIT_BEFORE), NAME(SYNC_FILE_RANGE_WRITE),
    NAME(SYNC_FILE_RANGE_WAIT_AFTER)};
inline constexpr std::array xattr_flag_names{NAME(XATTR_CREATE), NAME(XATTR_REPLACE)};
inline constexpr std::array memfd_flag_names{
    NAME(MFD_CLOEXEC), NAME(MFD_ALLOW_SEALING), NAME(MFD_HUGETLB)};
inline constexpr std::array inotify_flag_names{NAME(IN_NONBLOCK), NAME(IN_CLOEXEC)};
inline constexpr std::array inotify_mask_names{
    NAME(IN_ACCESS), NAME(IN_MODIFY), NAME(IN_ATTRIB), NAME(IN_CLOSE_WRITE), NAME(IN_CLOSE_NOWRITE),
    NAME(IN_OPEN), NAME(IN_MOVED_FROM), NAME(IN_MOVED_TO), NAME(IN_CREATE), NAME(IN_DELETE),
    NAME(IN_DELETE_SELF), NAME(IN_MOVE_SELF), NAME(IN_UNMOUNT), NAME(IN_Q_OVERFLOW),
    NAME(IN_IGNORED), NAME(IN_ONLYDIR), NAME(IN_DONT_FOLLOW), NAME(IN_EXCL_UNLINK),
    NAME(IN_MASK_CREATE), NAME(IN_MASK_ADD), NAME(IN_ISDIR), NAME(IN_ONESHOT)};
// clang-format on

using OpenFlags = Flags<open_flag_names>;
using LookupFlags = Flags<lookup_flag_names>;
using XattrFlags = Flags<xattr_flag_names>;

// ---- open.cpp ----
SysResult sys_open(const Call& call, GuestString path, OpenFlags flags, Mode mode);
SysResult sys_creat(const Call& call, GuestString path, Mode mode);
SysResult sys_openat(const Call& call, DirFd directory, GuestString path, OpenFlags flags,
                     Mode mode);
SysResult sys_openat2(const Call& call, DirFd directory, GuestString path,
                      GuestPtr<const open_how> how, std::size_t size);
SysResult sys_memfd_create(const Call& call, GuestString name,
                           Flags<memfd_flag_names, unsigned> flags);

// ---- status.cpp ----
SysResult sys_stat(const Call& call, GuestString path, GuestPtr<struct stat> status);
SysResult sys_lstat(const Call& call, GuestString path, GuestPtr<struct stat> status);
SysResult sys_fstat(const Call& call, Fd fd, GuestPtr<struct stat> status);
SysResult sys_newfstatat(const Call& call, DirFd directory, GuestString path,
                         GuestPtr<struct stat> status, Flags<status_flag_names> flags);
SysResult sys_statx(const Call& call, DirFd directory, GuestString path,
                    Flags<status_flag_names> flags, unsigned mask, GuestPtr<struct statx> status);
SysResult sys_statfs(const Call& call, GuestString path, GuestPtr<struct statfs> status);
SysResult sys_fstatfs(const Call& call, Fd fd, GuestPtr<struct statfs> status);
SysResult sys_access(const Call& call, GuestString path, Flags<permission_names> wanted);
SysResult sys_faccessat(const Call& call, DirFd directory, GuestString path,
                        Flags<permission_names> wanted);
SysResult sys_faccessat2(const Call& call, DirFd directory, GuestString path,
                         Flags<permission_names> wanted, Flags<access_flag_names> flags);
SysResult sys_readlink(const Call& call, GuestString path, GuestPtr<char> target, int size);
SysResult sys_readlinkat(const Call& call, DirFd directory, GuestString path, GuestPtr<char> target,
                         int size);

// ---- directories.cpp ----
SysResult sys_getdents(const Call& call, Fd fd, Address entries, unsigned size);
SysResult sys_getdents64(const Call& call, Fd fd, Address entries, unsigned size);
SysResult sys_getcwd(const Call& call, GuestPtr<char> path, std::size_t size);
SysResult sys_chdir(const Call& call, GuestString path);
SysResult sys_fchdir(const Call& call, Fd fd);

// ---- names.cpp ----
SysResult sys_mkdir(const Call& call, GuestString path, Mode mode);
SysResult sys_mkdirat(const Call& call, DirFd directory, GuestString path, Mode mode);
SysResult sys_mknod(const Call& call, GuestString path, Mode mode, unsigned device);
SysResult sys_mknodat(const Call& call, DirFd directory, GuestString path, Mode mode,
                      unsigned device);
SysResult sys_symlink(const Call& call, GuestString target, GuestString path);
SysResult sys_symlinkat(const Call& call, GuestString target, DirFd directory, GuestString path);
SysResult sys_link(const Call& call, GuestString from, GuestString to);
SysResult sys_linkat(const Call& call, DirFd from_directory, GuestString from, DirFd to_directory,
                     GuestString to, Flags<link_flag_names> flags);
SysResult sys_unlink(const Call& call, GuestString path);
SysResult sys_rmdir(const Call& call, GuestString path);
SysResult sys_unlinkat(const Call& call, DirFd directory, GuestString path,
                       Flags<unlink_flag_names> flags);
SysResult sys_rename(const Call& call, GuestString from, GuestString to);
SysResult sys_renameat(const Call& call, DirFd from_directory, GuestString from, DirFd to_directory,
                       GuestString to);
SysResult sys_renameat2(const Call& call, DirFd from_directory, GuestString from,
                        DirFd to_directory, GuestString to,
                        Flags<rename_flag_names, unsigned> flags);

// ---- attributes.cpp ----
SysResult sys_umask(const Call& call, Mode mask);
SysResult sys_chmod(const Call& call, GuestString path, Mode mode);
SysResult sys_fchmod(const Call& call, Fd fd, Mode mode);
SysResult sys_fchmodat(const Call& call, DirFd directory, GuestString path, Mode mode);
SysResult sys_chown(const Call& call, GuestString path, int user, int group);
SysResult sys_lchown(const Call& call, GuestString path, int user, int group);
SysResult sys_fchown(const Call& call, Fd fd, int user, int group);
SysResult sys_fchownat(const Call& call, DirFd directory, GuestString path, int user, int group,
                       LookupFlags flags);
SysResult sys_utime(const Call& call, GuestString path, GuestPtr<const utimbuf> times);
SysResult sys_utimes(const Call& call, GuestString path,
                     GuestPtr<const std::array<timeval, 2>> times);
SysResult sys_futimesat(const Call& call, DirFd directory, GuestString path,
                        GuestPtr<const std::array<timeval, 2>> times);
SysResult sys_utimensat(const Call& call, DirFd directory, GuestString path,
                        GuestPtr<const std::array<timespec, 2>> times, LookupFlags flags);

// ---- extended_attributes.cpp ----
SysResult sys_setxattr(const Call& call, GuestString path, GuestString name,
                       GuestPtr<const char> value, std::size_t size, XattrFlags flags);
SysResult sys_lsetxattr(const Call& call, GuestString path, GuestString name,
                        GuestPtr<const char> value, std::size_t size, XattrFlags flags);
SysResult sys_fsetxattr(const Call& call, Fd fd, GuestString name, GuestPtr<const char> value,
                        std::size_t size, XattrFlags flags);
SysResult sys_getxattr(const Call& call, GuestString path, GuestString name, GuestPtr<char> value,
                       std::size_t size);
SysResult sys_lgetxattr(const Call& call, GuestString path, GuestString name, GuestPtr<char> value,
                        std::size_t size);
SysResult sys_fgetxattr(const Call& call, Fd fd, GuestString name, GuestPtr<char> value,
                        std::size_t size);
SysResult sys_listxattr(const Call& call, GuestString path, GuestPtr<char> names, std::size_t size);
SysResult sys_llistxattr(const Call& call, GuestString path, GuestPtr<char> names,
                         std::size_t size);
SysResult sys_flistxattr(const Call& call, Fd fd, GuestPtr<char> names, std::size_t size);
SysResult sys_removexattr(const Call& call, GuestString path, GuestString name);
SysResult sys_lremovexattr(const Call& call, GuestString path, GuestString name);
SysResult sys_fremovexattr(const Call& call, Fd fd, GuestString name);

// ---- content.cpp ----
SysResult sys_truncate(const Call& call, GuestString path, off_t size);
SysResult sys_ftruncate(const Call& call, Fd fd, off_t size);
SysResult sys_fallocate(const Call& call, Fd fd, Flags<allocation_names> mode, off_t offset,
                        off_t size);
SysResult sys_fsync(const Call& call, Fd fd);
SysResult sys_fdatasync(const Call& call, Fd fd);
SysResult sys_sync(const Call& call);
SysResult sys_syncfs(const Call& call, Fd fd);
SysResult sys_sync_file_range(const Call& call, Fd fd, off_t offset, off_t size,
                              Flags<range_sync_names, unsigned> flags);

// ---- watches.cpp ----
SysResult sys_inotify_init(const Call& call);
SysResult sys_inotify_init1(const Call& call, Flags<inotify_flag_names> flags);
SysResult sys_inotify_add_watch(const Call& call, Fd fd, GuestString path,
                                Flags<inotify_mask_names, std::uint32_t> mask);
SysResult sys_inotify_rm_watch(const Call& call, Fd fd, int watch);

}  // namespace piccolo::posix
