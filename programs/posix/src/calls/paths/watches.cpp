// inotify(7).

#include <memory>

#include "calls/paths/lookup.hpp"
#include "calls/paths/path_calls.hpp"
#include "fs/inotify.hpp"

namespace piccolo::posix {
namespace {

OrErrno<InotifyFile*> find_inotify(const Call& call, Fd fd) {
  const FilePtr file = find_open_file(call, fd);
  if (file == nullptr) return std::unexpected(-EBADF);
  auto* const inotify = dynamic_cast<InotifyFile*>(file.get());
  if (inotify == nullptr) return std::unexpected(-EINVAL);
  return inotify;
}

}  // namespace

SysResult sys_inotify_init(const Call& call) { return sys_inotify_init1(call, {}); }

SysResult sys_inotify_init1(const Call& call, Flags<inotify_flag_names> flags) {
  if (flags.unknown() != 0) return -EINVAL;
  return call.process.files.add(std::make_shared<InotifyFile>(flags.value & O_NONBLOCK),
                                flags.has(IN_CLOEXEC));
}

SysResult sys_inotify_add_watch(const Call& call, Fd fd, GuestString path,
                                Flags<inotify_mask_names, std::uint32_t> mask) {
  if (mask.unknown() != 0 || mask.value == 0) return -EINVAL;
  const OrErrno<InotifyFile*> inotify = find_inotify(call, fd);
  if (!inotify) return inotify.error();
  if (mask.has(IN_MASK_ADD) && mask.has(IN_MASK_CREATE)) return -EINVAL;
  const OrErrno<DentryPtr> file = find_path(call, in_working_directory, path,
                                            mask.has(IN_DONT_FOLLOW) ? AT_SYMLINK_NOFOLLOW : 0);
  if (!file) return file.error();
  if (mask.has(IN_ONLYDIR) && !(*file)->inode().is_directory()) return -ENOTDIR;
  if (!permits(call.process.credentials(), (*file)->inode(), R_OK)) return -EACCES;
  return (*inotify)->add_watch((*file)->shared_inode(), mask.value);
}

SysResult sys_inotify_rm_watch(const Call& call, Fd fd, int watch) {
  const OrErrno<InotifyFile*> inotify = find_inotify(call, fd);
  return inotify ? (*inotify)->remove_watch(watch) : inotify.error();
}

}  // namespace piccolo::posix
