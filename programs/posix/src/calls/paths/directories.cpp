// The entries of a directory, and the working directory.

#include <algorithm>
#include <climits>
#include <span>
#include <string>
#include <vector>

#include "calls/paths/lookup.hpp"
#include "calls/paths/path_calls.hpp"
#include "fs/directory_file.hpp"

namespace piccolo::posix {
namespace {

SysResult read_directory(const Call& call, Fd fd, Address to, unsigned size, bool is_old_format) {
  const FilePtr file = find_open_file(call, fd);
  if (file == nullptr) return -EBADF;
  auto* const directory = dynamic_cast<DirectoryFile*>(file.get());
  if (directory == nullptr) return -ENOTDIR;
  const off_t position = directory->seek(0, SEEK_CUR);
  std::vector<std::byte> buffer(std::min(size, 1U << 20U));
  const SysResult got = directory->list(caller_of(call), buffer, is_old_format);
  if (got <= 0) return got;
  if (call.process.write(to.value, std::span(buffer).first(static_cast<std::size_t>(got))))
    return got;
  directory->seek(position, SEEK_SET);
  return -EFAULT;
}

SysResult enter_directory(const Call& call, const OrErrno<DentryPtr>& directory) {
  if (!directory) return directory.error();
  if (!(*directory)->inode().is_directory()) return -ENOTDIR;
  if (!permits(call.process.credentials(), (*directory)->inode(), X_OK)) return -EACCES;
  call.process.file_system.working_directory = *directory;
  return 0;
}

}  // namespace

SysResult sys_getdents(const Call& call, Fd fd, Address entries, unsigned size) {
  return read_directory(call, fd, entries, size, true);
}

SysResult sys_getdents64(const Call& call, Fd fd, Address entries, unsigned size) {
  return read_directory(call, fd, entries, size, false);
}

SysResult sys_getcwd(const Call& call, GuestPtr<char> path, std::size_t size) {
  const Dentry& directory = *call.process.file_system.working_directory;
  if (directory.is_removed()) return -ENOENT;
  const std::string text = directory.path() + '\0';
  if (text.size() > PATH_MAX) return -ENAMETOOLONG;
  if (text.size() > size) return -ERANGE;
  if (!call.process.write(path.address, std::as_bytes(std::span(text)))) return -EFAULT;
  return static_cast<SysResult>(text.size());
}

SysResult sys_chdir(const Call& call, GuestString path) {
  return enter_directory(call, find_path(call, in_working_directory, path));
}

SysResult sys_fchdir(const Call& call, Fd fd) {
  if (fd.number < 0) return -EBADF;
  return enter_directory(call, find_path(call, fd.number, "", AT_EMPTY_PATH));
}

}  // namespace piccolo::posix
