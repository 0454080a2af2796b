// Calls that create, remove and rename files.

#include "fs/names.hpp"

#include <string>
#include <utility>

#include "calls/paths/lookup.hpp"
#include "calls/paths/path_calls.hpp"

namespace piccolo::posix {
namespace {

Task<SysResult> create_later(Env& env, Place place, mode_t mode, std::string target) {
  co_return co_await create_file(env, &place, mode, std::move(target));
}

SysResult create_at(const Call& call, DirFd directory, GuestString path, mode_t mode,
                    std::string target = {}) {
  OrErrno<Place> place = find_place(call, directory, path);
  if (!place) return place.error();
  if (!S_ISLNK(mode)) mode &= ~call.process.file_system.umask;
  if (S_ISCHR(mode) || S_ISBLK(mode)) {
    const SysResult error = check_creation(*place, mode & S_IFMT);
    if (error < 0) return error;
    return call.process.credentials().can(CAP_MKNOD) ? call.refuse(EPERM, "a device") : -EPERM;
  }
  return call.later(create_later(call.process.env, std::move(*place), mode, std::move(target)));
}

}  // namespace

SysResult sys_mkdir(const Call& call, GuestString path, Mode mode) {
  return sys_mkdirat(call, in_working_directory, path, mode);
}

SysResult sys_mkdirat(const Call& call, DirFd directory, GuestString path, Mode mode) {
  return create_at(call, directory, path, S_IFDIR | (mode.value & (ACCESSPERMS | S_ISVTX)));
}

SysResult sys_mknod(const Call& call, GuestString path, Mode mode, unsigned device) {
  return sys_mknodat(call, in_working_directory, path, mode, device);
}

SysResult sys_mknodat(const Call& call, DirFd directory, GuestString path, Mode mode,
                      unsigned /*device*/) {
  const mode_t type = (mode.value & S_IFMT) == 0 ? S_IFREG : mode.value & S_IFMT;
  if (type == S_IFDIR) return -EPERM;
  if (type != S_IFREG && type != S_IFIFO && type != S_IFSOCK && type != S_IFCHR && type != S_IFBLK)
    return -EINVAL;
  return create_at(call, directory, path, type | (mode.value & ALLPERMS));
}

SysResult sys_symlink(const Call& call, GuestString target, GuestString path) {
  return sys_symlinkat(call, target, in_working_directory, path);
}

SysResult sys_symlinkat(const Call& call, GuestString target, DirFd directory, GuestString path) {
  OrErrno<std::string> text = call.string(target);
  if (!text) return text.error();
  if (text->empty()) return -ENOENT;
  return create_at(call, directory, path, S_IFLNK | ACCESSPERMS, std::move(*text));
}

SysResult sys_link(const Call& call, GuestString from, GuestString to) {
  return sys_linkat(call, in_working_directory, from, in_working_directory, to, {});
}

SysResult sys_linkat(const Call& call, DirFd from_directory, GuestString from, DirFd to_directory,
                     GuestString to, Flags<link_flag_names> flags) {
  if (flags.unknown() != 0) return -EINVAL;
  if (flags.has(AT_EMPTY_PATH)) return -ENOENT;  // needs CAP_DAC_READ_SEARCH
  OrErrno<DentryPtr> file =
      find_path(call, from_directory, from, flags.has(AT_SYMLINK_FOLLOW) ? 0 : AT_SYMLINK_NOFOLLOW);
  if (!file) return file.error();
  OrErrno<Place> place = find_place(call, to_directory, to);
  if (!place) return place.error();
  return call.later(link_file(call.process.env, std::move(*file), std::move(*place)));
}

SysResult sys_unlink(const Call& call, GuestString path) {
  return sys_unlinkat(call, in_working_directory, path, {});
}

SysResult sys_rmdir(const Call& call, GuestString path) {
  return sys_unlinkat(call, in_working_directory, path, {AT_REMOVEDIR});
}

SysResult sys_unlinkat(const Call& call, DirFd directory, GuestString path,
                       Flags<unlink_flag_names> flags) {
  if (flags.unknown() != 0) return -EINVAL;
  OrErrno<Place> place = find_place(call, directory, path);
  if (!place) return place.error();
  return call.later(remove_name(call.process.env, std::move(*place), flags.has(AT_REMOVEDIR)));
}

SysResult sys_rename(const Call& call, GuestString from, GuestString to) {
  return sys_renameat2(call, in_working_directory, from, in_working_directory, to, {});
}

SysResult sys_renameat(const Call& call, DirFd from_directory, GuestString from, DirFd to_directory,
                       GuestString to) {
  return sys_renameat2(call, from_directory, from, to_directory, to, {});
}

SysResult sys_renameat2(const Call& call, DirFd from_directory, GuestString from,
                        DirFd to_directory, GuestString to,
                        Flags<rename_flag_names, unsigned> flags) {
  if (flags.unknown() != 0 || (flags.has(RENAME_EXCHANGE) && flags.value != RENAME_EXCHANGE))
    return -EINVAL;
  if (flags.has(RENAME_WHITEOUT)) return call.refuse(EINVAL, "RENAME_WHITEOUT");
  OrErrno<Place> old_place = find_place(call, from_directory, from);
  if (!old_place) return old_place.error();
  OrErrno<Place> new_place = find_place(call, to_directory, to);
  if (!new_place) return new_place.error();
  return call.later(
      rename_file(call.process.env, std::move(*old_place), std::move(*new_place), flags.value));
}

}  // namespace piccolo::posix
