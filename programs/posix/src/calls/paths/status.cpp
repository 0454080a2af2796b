// What a program can ask about a file without opening it.

#include <linux/magic.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <chrono>
#include <climits>
#include <span>
#include <string>
#include <tuple>

#include "calls/paths/lookup.hpp"
#include "calls/paths/path_calls.hpp"
#include "fs/stored_inode.hpp"
#include "piccolo/net_sim/detail/dates.hpp"

namespace piccolo::posix {
namespace {

// If the run begins before `time_of_old_files`, they get the last midnight before its start, so
// that none is from the future.
timespec shown_file_time(const Call& call, const timespec& time) noexcept {
  using namespace std::chrono;
  if (time.tv_sec != time_of_old_files.tv_sec || time.tv_nsec != 0) return time;
  const Duration start = piccolo::detail::wall_start_of(call.process.env).time_since_epoch();
  if (start >= seconds(time.tv_sec)) return time;
  return {seconds(ceil<days>(start) - days(1)).count(), 0};
}

// Turns what is stored into what the process sees.
void show_to_process(const Call& call, struct stat& file) noexcept {
  call.process.credentials().show_owner(file);
  for (timespec* const each : {&file.st_atim, &file.st_mtim, &file.st_ctim})
    *each = shown_file_time(call, *each);
}

statx_timestamp to_statx_time(const timespec& time) noexcept {
  statx_timestamp made{};
  made.tv_sec = time.tv_sec;
  made.tv_nsec = static_cast<std::uint32_t>(time.tv_nsec);
  return made;
}

struct statx extended_status(const Call& call, const Dentry& file) {
  struct stat from = stored_status(file.inode());
  show_to_process(call, from);
  struct statx to{};
  to.stx_mask = STATX_BASIC_STATS;
  to.stx_blksize = static_cast<std::uint32_t>(from.st_blksize);
  to.stx_nlink = static_cast<std::uint32_t>(from.st_nlink);
  to.stx_uid = from.st_uid;
  to.stx_gid = from.st_gid;
  to.stx_mode = static_cast<std::uint16_t>(from.st_mode);
  to.stx_ino = from.st_ino;
  to.stx_size = static_cast<std::uint64_t>(from.st_size);
  to.stx_blocks = static_cast<std::uint64_t>(from.st_blocks);
  to.stx_atime = to_statx_time(from.st_atim);
  to.stx_ctime = to_statx_time(from.st_ctim);
  to.stx_mtime = to_statx_time(from.st_mtim);
  to.stx_dev_major = major(from.st_dev);
  to.stx_dev_minor = minor(from.st_dev);
  to.stx_rdev_major = major(from.st_rdev);
  to.stx_rdev_minor = minor(from.st_rdev);
  to.stx_attributes_mask = STATX_ATTR_MOUNT_ROOT;
  const DentryPtr& parent = file.parent();
  if (parent == nullptr ? file.inode().is_directory() : parent->mounts.contains(file.name()))
    to.stx_attributes = STATX_ATTR_MOUNT_ROOT;
  if (const StoredInode* const stored = file.inode().stored()) {
    to.stx_mask |= STATX_BTIME;
    to.stx_btime = to_statx_time(shown_file_time(call, stored->metadata.born));
  }
  return to;
}

long file_system_type(Inode& inode) noexcept {
  switch (device_of(inode)) {
    case disk_device:
      return EXT4_SUPER_MAGIC;
    case proc_device:
      return PROC_SUPER_MAGIC;
    case sys_device:
      return SYSFS_MAGIC;
    case pts_device:
      return DEVPTS_SUPER_MAGIC;
    case dev_device:
    case shm_device:
    case memfd_device:
      return TMPFS_MAGIC;
    default:
      if (const StoredInode* const stored = inode.stored())
        return stored->store->shared_locks != nullptr ? EXT4_SUPER_MAGIC : TMPFS_MAGIC;
      if (inode.type() == S_IFIFO) return PIPEFS_MAGIC;
      return inode.type() == S_IFSOCK ? SOCKFS_MAGIC : ANON_INODE_FS_MAGIC;
  }
}

SysResult report_file_system(const Call& call, const OrErrno<DentryPtr>& file,
                             GuestPtr<struct statfs> to) {
  constexpr long valid_flags = 0x20;  // ST_VALID
  if (!file) return file.error();
  Inode& inode = (*file)->inode();
  struct statfs status{};
  status.f_type = file_system_type(inode);
  status.f_bsize = status.f_frsize = HostDisk::page_bytes;
  status.f_namelen = NAME_MAX;
  status.f_flags = valid_flags | ST_RELATIME | ((*file)->is_read_only ? ST_RDONLY : 0);
  status.f_fsid = {{static_cast<int>(device_of(inode)), 0}};
  if (const StoredInode* const stored = inode.stored()) {
    const HostDisk& disk = stored->disk();
    status.f_blocks = disk.all_pages(call.process.env);
    status.f_bfree = status.f_bavail = disk.free_pages(call.process.env);
    status.f_files = status.f_blocks / 4;
    status.f_ffree = disk.free_inodes(call.process.env);
  }
  return call.write(to, status);
}

}  // namespace

SysResult sys_stat(const Call& call, GuestString path, GuestPtr<struct stat> status) {
  return sys_newfstatat(call, in_working_directory, path, status, {});
}

SysResult sys_lstat(const Call& call, GuestString path, GuestPtr<struct stat> status) {
  return sys_newfstatat(call, in_working_directory, path, status, {AT_SYMLINK_NOFOLLOW});
}

SysResult sys_fstat(const Call& call, Fd fd, GuestPtr<struct stat> status) {
  const File* const file = call.process.files.find(fd.number);
  if (file == nullptr) return -EBADF;
  struct stat found{};
  const SysResult result = status_of(*file, found);
  show_to_process(call, found);
  return result < 0 ? result : call.write(status, found);
}

SysResult sys_newfstatat(const Call& call, DirFd directory, GuestString path,
                         GuestPtr<struct stat> status, Flags<status_flag_names> flags) {
  if (flags.unknown() != 0) return -EINVAL;
  const OrErrno<std::string> text = call.string(path);
  if (!text) return text.error();
  // The fstat of the C library.
  if (text->empty() && flags.has(AT_EMPTY_PATH) && directory.number != AT_FDCWD)
    return sys_fstat(call, {directory.number}, status);
  const OrErrno<DentryPtr> file = find_path(call, directory.number, *text, flags.value);
  if (!file) return file.error();
  struct stat found{};
  (*file)->inode().status(found);
  show_to_process(call, found);
  return call.write(status, found);
}

SysResult sys_statx(const Call& call, DirFd directory, GuestString path,
                    Flags<status_flag_names> flags, unsigned mask, GuestPtr<struct statx> status) {
  if ((mask & STATX__RESERVED) != 0 || flags.unknown() != 0) return -EINVAL;
  if (flags.has(AT_STATX_FORCE_SYNC) && flags.has(AT_STATX_DONT_SYNC)) return -EINVAL;
  const OrErrno<DentryPtr> file = find_path(call, directory, path, flags.value);
  return file ? call.write(status, extended_status(call, **file)) : file.error();
}

SysResult sys_statfs(const Call& call, GuestString path, GuestPtr<struct statfs> status) {
  return report_file_system(call, find_path(call, in_working_directory, path), status);
}

SysResult sys_fstatfs(const Call& call, Fd fd, GuestPtr<struct statfs> status) {
  if (fd.number < 0) return -EBADF;
  return report_file_system(call, find_path(call, fd.number, "", AT_EMPTY_PATH), status);
}

SysResult sys_access(const Call& call, GuestString path, Flags<permission_names> wanted) {
  return sys_faccessat2(call, in_working_directory, path, wanted, {});
}

SysResult sys_faccessat(const Call& call, DirFd directory, GuestString path,
                        Flags<permission_names> wanted) {
  return sys_faccessat2(call, directory, path, wanted, {});
}

// Without AT_EACCESS, the real ids count for the whole path.
SysResult sys_faccessat2(const Call& call, DirFd directory, GuestString path,
                         Flags<permission_names> wanted, Flags<access_flag_names> flags) {
  if (wanted.unknown() != 0 || flags.unknown() != 0) return -EINVAL;
  Credentials& user = call.process.credentials();
  const std::tuple before(user.user.files, user.group.files, user.effective);
  if (!flags.has(AT_EACCESS)) {
    user.user.files = user.user.real;
    user.group.files = user.group.real;
    user.effective = user.user.real == 0 ? user.permitted : 0;
  }
  const OrErrno<DentryPtr> file = find_path(call, directory, path, flags.value);
  const SysResult result = file ? check_access(user, **file, wanted.value) : file.error();
  std::tie(user.user.files, user.group.files, user.effective) = before;
  return result;
}

SysResult sys_readlink(const Call& call, GuestString path, GuestPtr<char> target, int size) {
  return sys_readlinkat(call, in_working_directory, path, target, size);
}

SysResult sys_readlinkat(const Call& call, DirFd directory, GuestString path, GuestPtr<char> target,
                         int size) {
  if (size <= 0) return -EINVAL;
  const OrErrno<std::string> text = call.string(path);
  if (!text) return text.error();
  const OrErrno<DentryPtr> link =
      find_path(call, directory.number, *text, AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH);
  if (!link) return link.error();
  if ((*link)->inode().type() != S_IFLNK) return text->empty() ? -ENOENT : -EINVAL;
  OrErrno<std::string> found = (*link)->inode().read_link(caller_of(call));
  if (!found) return found.error();
  found->resize(std::min(found->size(), static_cast<std::size_t>(size)));
  if (!call.process.write(target.address, std::as_bytes(std::span(*found)))) return -EFAULT;
  return static_cast<SysResult>(found->size());
}

}  // namespace piccolo::posix
