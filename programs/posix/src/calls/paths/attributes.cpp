// Calls that change the mode, the owner and the times of a file.

#include "fs/attributes.hpp"

#include <algorithm>
#include <utility>

#include "calls/paths/lookup.hpp"
#include "calls/paths/path_calls.hpp"

namespace piccolo::posix {
namespace {

using FileTimes = std::array<timespec, 2>;

constexpr FileTimes both_now{{{0, UTIME_NOW}, {0, UTIME_NOW}}};

// Without a path, the descriptor is that of the file.
SysResult set_file_times(const Call& call, DirFd directory, GuestString path,
                         const FileTimes& times, LookupFlags flags) {
  const bool is_by_descriptor = path.address == 0 && directory.number != AT_FDCWD;
  if (flags.unknown() != 0 || (is_by_descriptor && flags.value != 0)) return -EINVAL;
  const OrErrno<DentryPtr> file = is_by_descriptor ? find_open_dentry(call, {directory.number})
                                                   : find_path(call, directory, path, flags.value);
  if (!file) return file.error();
  const auto is_valid = [](const timespec& time) {
    return time.tv_nsec == UTIME_NOW || time.tv_nsec == UTIME_OMIT ||
           (time.tv_nsec >= 0 && time.tv_nsec < 1'000'000'000);
  };
  if (!std::ranges::all_of(times, is_valid)) return -EINVAL;
  return change_times(caller_of(call), **file, times);
}

SysResult set_file_owner(const Call& call, const OrErrno<DentryPtr>& file, int user, int group) {
  if (!file) return file.error();
  return change_owner(caller_of(call), **file, static_cast<uid_t>(user), static_cast<gid_t>(group));
}

}  // namespace

SysResult sys_umask(const Call& call, Mode mask) {
  return std::exchange(call.process.file_system.umask, mask.value & ACCESSPERMS);
}

SysResult sys_chmod(const Call& call, GuestString path, Mode mode) {
  return sys_fchmodat(call, in_working_directory, path, mode);
}

SysResult sys_fchmod(const Call& call, Fd fd, Mode mode) {
  const OrErrno<DentryPtr> file = find_open_dentry(call, fd);
  return file ? change_mode(caller_of(call), **file, mode.value) : file.error();
}

SysResult sys_fchmodat(const Call& call, DirFd directory, GuestString path, Mode mode) {
  const OrErrno<DentryPtr> file = find_path(call, directory, path);
  return file ? change_mode(caller_of(call), **file, mode.value) : file.error();
}

SysResult sys_chown(const Call& call, GuestString path, int user, int group) {
  return sys_fchownat(call, in_working_directory, path, user, group, {});
}

SysResult sys_lchown(const Call& call, GuestString path, int user, int group) {
  return sys_fchownat(call, in_working_directory, path, user, group, {AT_SYMLINK_NOFOLLOW});
}

SysResult sys_fchown(const Call& call, Fd fd, int user, int group) {
  return set_file_owner(call, find_open_dentry(call, fd), user, group);
}

SysResult sys_fchownat(const Call& call, DirFd directory, GuestString path, int user, int group,
                       LookupFlags flags) {
  if (flags.unknown() != 0) return -EINVAL;
  return set_file_owner(call, find_path(call, directory, path, flags.value), user, group);
}

SysResult sys_utime(const Call& call, GuestString path, GuestPtr<const utimbuf> times) {
  if (!times) return set_file_times(call, in_working_directory, path, both_now, {});
  const auto wanted = call.read(times);
  if (!wanted) return -EFAULT;
  const FileTimes exact{{{wanted->actime, 0}, {wanted->modtime, 0}}};
  return set_file_times(call, in_working_directory, path, exact, {});
}

SysResult sys_utimes(const Call& call, GuestString path,
                     GuestPtr<const std::array<timeval, 2>> times) {
  return sys_futimesat(call, in_working_directory, path, times);
}

SysResult sys_futimesat(const Call& call, DirFd directory, GuestString path,
                        GuestPtr<const std::array<timeval, 2>> times) {
  if (!times) return set_file_times(call, directory, path, both_now, {});
  const auto wanted = call.read(times);
  if (!wanted) return -EFAULT;
  FileTimes exact{};
  for (std::size_t i = 0; i < exact.size(); ++i) {
    const timeval& time = (*wanted)[i];
    if (time.tv_usec < 0 || time.tv_usec >= 1'000'000) return -EINVAL;
    exact[i] = {time.tv_sec, time.tv_usec * 1000};
  }
  return set_file_times(call, directory, path, exact, {});
}

SysResult sys_utimensat(const Call& call, DirFd directory, GuestString path,
                        GuestPtr<const std::array<timespec, 2>> times, LookupFlags flags) {
  if (!times) return set_file_times(call, directory, path, both_now, flags);
  const auto wanted = call.read(times);
  if (!wanted) return -EFAULT;
  // Linux does not even look at the path then.
  if ((*wanted)[0].tv_nsec == UTIME_OMIT && (*wanted)[1].tv_nsec == UTIME_OMIT) return 0;
  return set_file_times(call, directory, path, *wanted, flags);
}

}  // namespace piccolo::posix
