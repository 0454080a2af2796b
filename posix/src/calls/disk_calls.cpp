// Files that the program changes. They are on its simulated disk.

#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <limits>
#include <utility>

#include "calls/call.hpp"
#include "calls/disk_transfer.hpp"
#include "calls/paths.hpp"
#include "calls/process_files.hpp"
#include "files/device.hpp"
#include "files/folder.hpp"
#include "files/host_file.hpp"
#include "files/text_file.hpp"

namespace piccolo::posix {
namespace {

std::shared_ptr<DiskFile> disk_file(const Call& call) {
  if (call.process.files.find(call.integer(0)) == nullptr) return nullptr;
  return std::dynamic_pointer_cast<DiskFile>(call.process.files.share(call.integer(0)));
}

std::int64_t not_on_disk(const Call& call) noexcept {
  return call.process.files.find(call.integer(0)) == nullptr ? -EBADF : -EINVAL;
}

// Passes on the result of adopting a path, and explains a refusal.
std::int64_t explained(const Call& call, const std::string& path, std::int64_t adopted) {
  if (adopted == -EROFS) {
    call.process.env.log.warn(
        "cannot change `{}`: links, devices, pipes and sockets of the real machine are read-only",
        path);
  }
  return adopted;
}

// Whether the program sees anything in the folder that is only on the real machine.
bool has_real_files(const Disk& disk, const std::string& folder) {
  return !disk.real_paths_in(folder).empty();
}

// ---- opening ----

Task<std::int64_t> open_on_disk(Process* process, std::string path, int flags,
                                std::uint32_t rights) {
  // A new file hides a device or a pipe of the real machine.
  const std::int64_t adopted = process->disk.adopt(path);
  const bool can_create = (adopted == -ENOENT || adopted == -EROFS) && (flags & O_CREAT) != 0;
  if (adopted < 0 && !can_create) co_return adopted == -EROFS ? -EACCES : adopted;
  FilePtr file;
  const std::int64_t opened = co_await process->disk.open(path, flags, rights, &file);
  if (opened < 0) co_return opened;
  co_return process->files.add(std::move(file), (flags & O_CLOEXEC) != 0);
}

// `mode` is an argument of the call.
std::uint32_t new_rights(const Call& call, std::uint64_t mode) noexcept {
  return static_cast<std::uint32_t>(mode & 07777) & ~static_cast<std::uint32_t>(call.process.umask);
}

// The descriptor that the path stands for, or -1.
int standard_stream_at(const std::string& path) noexcept {
  if (path == "/dev/stdin") return STDIN_FILENO;
  if (path == "/dev/stdout") return STDOUT_FILENO;
  return path == "/dev/stderr" ? STDERR_FILENO : -1;
}

std::int64_t open_at(const Call& call, int folder, std::uint64_t name, int flags,
                     std::uint64_t mode) {
  Process& process = call.process;
  if (call.text(name) == "/proc/self/fd")
    return process.files.add(Folder::of_descriptors(process.files), (flags & O_CLOEXEC) != 0);
  const auto path = path_at(call, folder, name);
  if (!path) return path.error();
  FilePtr file = open_device(*path, flags, process.random);
  if (file != nullptr) process.can_be_prepared = false;  // it may read random numbers
  if (const int standard = standard_stream_at(*path); standard >= 0) {
    if (process.files.find(standard) == nullptr) return -ENOENT;
    file = process.files.share(standard);
  }
  if (file == nullptr) file = open_text_file(*path);
  if (file == nullptr) file = open_process_file(process, *path);
  if (file == nullptr) {
    struct stat status{};
    const bool exists = status_of(process, *path, 0, status) == 0;
    const bool is_folder = exists && S_ISDIR(status.st_mode);
    const bool changes = (flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0;
    const bool is_new = (flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL);
    if (is_folder && changes) return is_new ? -EEXIST : -EISDIR;
    if (exists && S_ISSOCK(status.st_mode)) return -ENXIO;
    if (exists && !is_folder && (flags & O_DIRECTORY) != 0) return -ENOTDIR;
    if (!exists) {
      if (const std::int64_t above = check_folder_of(process, *path); above < 0) return above;
    }
    if (!is_folder && (changes || !process.disk.is_real(*path)))
      return call.later(open_on_disk(&process, *path, flags, new_rights(call, mode)));
    int error = 0;
    file = is_folder ? Folder::open(process.disk, *path, error)
                     : HostFile::open(process.disk, *path, flags, error);
    if (file == nullptr) return -error;
  }
  return process.files.add(std::move(file), (flags & O_CLOEXEC) != 0);
}

std::int64_t open(const Call& call) {
  return open_at(call, AT_FDCWD, call[0], call.integer(1), call[2]);
}
std::int64_t openat(const Call& call) {
  return open_at(call, call.integer(0), call[1], call.integer(2), call[3]);
}
std::int64_t creat(const Call& call) {
  return open_at(call, AT_FDCWD, call[0], O_CREAT | O_WRONLY | O_TRUNC, call[1]);
}

// ---- content ----

Task<std::int64_t> read_later(Process* process, std::shared_ptr<DiskFile> file, Parts to,
                              std::optional<std::uint64_t> offset) {
  std::vector<std::byte> buffer = buffer_for(*file, to);
  std::int64_t got = 0;
  if (offset) {
    got = co_await file->read_from(*offset, buffer);
  } else {
    got = co_await file->read_now(buffer);
  }
  if (got <= 0) co_return got;
  const auto found = std::span(buffer).first(static_cast<std::size_t>(got));
  co_return scatter(*process, to, found);
}

Task<std::int64_t> write_later(std::shared_ptr<DiskFile> file, std::vector<std::byte> data,
                               std::optional<std::uint64_t> offset, int how) {
  co_return co_await file->write_now(data, offset, how);
}

// These keep the file open until they are done.
Task<std::int64_t> truncate_later(std::shared_ptr<DiskFile> file, std::uint64_t size) {
  co_return co_await file->truncate(size);
}
Task<std::int64_t> allocate_later(std::shared_ptr<DiskFile> file, std::uint64_t size) {
  co_return co_await file->allocate(size);
}
Task<std::int64_t> sync_later(std::shared_ptr<DiskFile> file, SyncOf what) {
  co_return co_await file->sync(what);
}

std::int64_t ftruncate(const Call& call) {
  auto file = disk_file(call);
  if (file == nullptr) return not_on_disk(call);
  return call.later(truncate_later(std::move(file), call[1]));
}

// The path must be on the disk.
Task<std::int64_t> truncate_path(Process* process, std::string path, std::uint64_t size) {
  FilePtr file;
  const std::int64_t opened = co_await process->disk.open(path, O_RDWR, 0, &file);
  if (opened < 0) co_return opened;
  co_return co_await static_cast<DiskFile&>(*file).truncate(size);
}

std::int64_t truncate(const Call& call) {
  const auto path = path_at(call, AT_FDCWD, call[0]);
  if (!path) return path.error();
  if (const std::int64_t adopted = call.process.disk.adopt(*path); adopted < 0)
    return explained(call, *path, adopted);
  return call.later(truncate_path(&call.process, *path, call[1]));
}

std::int64_t fallocate(const Call& call) {
  auto file = disk_file(call);
  if (file == nullptr) return not_on_disk(call);
  if (call[1] != 0) return -EOPNOTSUPP;
  return call.later(allocate_later(std::move(file), call[2] + call[3]));
}

// The path must be on the disk.
Task<std::int64_t> sync_path(Process* process, std::string path, SyncOf what) {
  FilePtr file;
  const std::int64_t opened = co_await process->disk.open(path, O_RDONLY, 0, &file);
  if (opened < 0) co_return opened;
  co_return co_await static_cast<DiskFile&>(*file).sync(what);
}

std::int64_t sync_file(const Call& call, SyncOf what) {
  Disk& disk = call.process.disk;
  const File* const file = call.process.files.find(call.integer(0));
  if (file == nullptr) return -EBADF;
  if (const std::string* const folder = file->folder())
    return disk.adopt(*folder) == 0 ? call.later(disk.sync_folder(*folder)) : 0;
  if (auto changed = disk_file(call)) return call.later(sync_later(std::move(changed), what));
  const auto* const real = dynamic_cast<const HostFile*>(file);
  if (real == nullptr) return -EINVAL;
  const bool has_copy = disk.find(real->path()) != nullptr;  // since it was opened
  return has_copy ? call.later(sync_path(&call.process, real->path(), what)) : 0;
}

std::int64_t fsync(const Call& call) { return sync_file(call, SyncOf::all); }
std::int64_t fdatasync(const Call& call) { return sync_file(call, SyncOf::data); }

std::int64_t sync(const Call& call) { return call.later(call.process.disk.sync_all()); }
std::int64_t syncfs(const Call& call) {
  return call.process.files.find(call.integer(0)) == nullptr ? -EBADF : sync(call);
}

// Promises nothing, so there is nothing to wait for (sync_file_range(2)).
std::int64_t begin_sync(const Call& call) {
  return call.process.files.find(call.integer(0)) == nullptr ? -EBADF : 0;
}

// ---- names ----

std::int64_t rename_at(const Call& call, int from_folder, std::uint64_t from, int to_folder,
                       std::uint64_t to) {
  const auto old_path = path_at(call, from_folder, from);
  const auto new_path = path_at(call, to_folder, to);
  if (!old_path) return old_path.error();
  if (!new_path) return new_path.error();
  Disk& disk = call.process.disk;
  if (const std::int64_t above = check_folder_of(call.process, *new_path); above < 0) return above;
  if (const std::int64_t adopted = disk.adopt_tree(*old_path); adopted < 0)
    return explained(call, *old_path, adopted);
  // What cannot be adopted is only hidden.
  const bool replaces_folder = disk.adopt(*new_path) == 0 && disk.find(*new_path)->is_folder;
  if (replaces_folder && disk.find(*old_path)->is_folder && has_real_files(disk, *new_path))
    return -ENOTEMPTY;
  return call.later(disk.rename(*old_path, *new_path));
}

std::int64_t rename(const Call& call) {
  return rename_at(call, AT_FDCWD, call[0], AT_FDCWD, call[1]);
}
std::int64_t renameat(const Call& call) {
  return rename_at(call, call.integer(0), call[1], call.integer(2), call[3]);
}

std::int64_t remove_at(const Call& call, int folder, std::uint64_t name, bool is_folder) {
  const auto path = path_at(call, folder, name);
  if (!path) return path.error();
  Disk& disk = call.process.disk;
  struct stat status{};
  if (const std::int64_t found = status_of(call.process, *path, AT_SYMLINK_NOFOLLOW, status);
      found < 0) {
    return found;
  }
  if (S_ISDIR(status.st_mode) != is_folder) return is_folder ? -ENOTDIR : -EISDIR;
  if (is_folder && has_real_files(disk, *path)) return -ENOTEMPTY;
  const std::int64_t adopted = S_ISLNK(status.st_mode) ? -EROFS : disk.adopt(*path);
  return adopted < 0 ? explained(call, *path, adopted) : call.later(disk.remove(*path));
}

std::int64_t unlink(const Call& call) { return remove_at(call, AT_FDCWD, call[0], false); }
std::int64_t rmdir(const Call& call) { return remove_at(call, AT_FDCWD, call[0], true); }
std::int64_t unlinkat(const Call& call) {
  return remove_at(call, call.integer(0), call[1], (call[2] & AT_REMOVEDIR) != 0);
}

std::int64_t make_folder_at(const Call& call, int folder, std::uint64_t name, std::uint64_t mode) {
  const auto path = path_at(call, folder, name);
  if (!path) return path.error();
  struct stat status{};
  if (status_of(call.process, *path, 0, status) == 0) return -EEXIST;
  if (const std::int64_t above = check_folder_of(call.process, *path); above < 0) return above;
  return call.later(call.process.disk.make_folder(*path, new_rights(call, mode)));
}

std::int64_t mkdir(const Call& call) { return make_folder_at(call, AT_FDCWD, call[0], call[1]); }
std::int64_t mkdirat(const Call& call) {
  return make_folder_at(call, call.integer(0), call[1], call[2]);
}

std::int64_t change_rights(const Call& call, int folder, std::uint64_t name, std::uint64_t mode) {
  const auto path = path_at(call, folder, name);
  if (!path) return path.error();
  const DiskEntryPtr entry = call.process.disk.find(*path);
  struct stat status{};
  if (entry == nullptr) return status_of(call.process, *path, 0, status);  // has no effect
  entry->rights = mode & 07777;
  return 0;
}

std::int64_t chmod(const Call& call) { return change_rights(call, AT_FDCWD, call[0], call[1]); }
std::int64_t fchmodat(const Call& call) {
  return change_rights(call, call.integer(0), call[1], call[2]);
}
std::int64_t fchmod(const Call& call) {
  const auto file = disk_file(call);
  if (file == nullptr) return call.process.files.find(call.integer(0)) == nullptr ? -EBADF : 0;
  file->entry().rights = call[1] & 07777;
  return 0;
}

// As on file systems without links.
std::int64_t no_links(const Call&) { return -EPERM; }

// There is one user, and times cannot be set.
std::int64_t accepted(const Call&) { return 0; }

constexpr CallEntry entries[]{
    {SYS_open, &open},
    {SYS_openat, &openat},
    {SYS_creat, &creat},
    {SYS_ftruncate, &ftruncate},
    {SYS_truncate, &truncate},
    {SYS_fallocate, &fallocate},
    {SYS_fsync, &fsync},
    {SYS_fdatasync, &fdatasync},
    {SYS_rename, &rename},
    {SYS_renameat, &renameat},
    {SYS_renameat2, &renameat},
    {SYS_unlink, &unlink},
    {SYS_unlinkat, &unlinkat},
    {SYS_rmdir, &rmdir},
    {SYS_mkdir, &mkdir},
    {SYS_mkdirat, &mkdirat},
    {SYS_chmod, &chmod},
    {SYS_fchmod, &fchmod},
    {SYS_chown, &accepted},
    {SYS_fchown, &accepted},
    {SYS_utimensat, &accepted},
    {SYS_fchmodat, &fchmodat},
    {SYS_lchown, &accepted},
    {SYS_fchownat, &accepted},
    {SYS_utimes, &accepted},
    {SYS_utime, &accepted},
    {SYS_sync, &sync},
    {SYS_syncfs, &syncfs},
    {SYS_sync_file_range, &begin_sync},
    {SYS_readahead, &begin_sync},
    {SYS_link, &no_links},
    {SYS_linkat, &no_links},
    {SYS_symlink, &no_links},
    {SYS_symlinkat, &no_links},
};

}  // namespace

bool is_on_disk(const File& file) noexcept {
  return dynamic_cast<const DiskFile*>(&file) != nullptr;
}

std::int64_t read_from_disk(const Call& call, Parts to, std::optional<std::uint64_t> offset) {
  return call.later(read_later(&call.process, disk_file(call), std::move(to), offset));
}

std::int64_t write_to_disk(const Call& call, const Parts& from, std::optional<std::uint64_t> offset,
                           int how) {
  auto file = disk_file(call);
  if ((file->flags & O_APPEND) != 0) how |= RWF_APPEND;
  if ((file->flags & O_DSYNC) != 0) how |= RWF_DSYNC;
  if ((file->flags & O_SYNC) == O_SYNC) how |= RWF_SYNC;
  auto data = gather(call.process, from, 0, std::numeric_limits<std::uint64_t>::max());
  return data ? call.later(write_later(std::move(file), std::move(*data), offset, how)) : -EFAULT;
}

std::span<const CallEntry> disk_calls() noexcept { return entries; }

}  // namespace piccolo::posix
