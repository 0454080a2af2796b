// Calls that change the size of a file, or make its content durable.

#include <csignal>
#include <utility>

#include "calls/paths/lookup.hpp"
#include "calls/paths/path_calls.hpp"
#include "fs/mounts.hpp"
#include "fs/regular_file.hpp"
#include "fs/sync.hpp"
#include "proc/directories.hpp"

namespace piccolo::posix {
namespace {

// Null unless it is a regular file that programs can change.
StoredInode* regular_inode(const DentryPtr& file) noexcept {
  return file != nullptr && file->inode().type() == S_IFREG ? file->inode().stored() : nullptr;
}

bool is_open_for_writing(const File& file) noexcept {
  return (file.flags & O_ACCMODE) == O_WRONLY || (file.flags & O_ACCMODE) == O_RDWR;
}

SysResult check_new_size(const Call& call, const StoredInode& inode, std::uint64_t size) {
  if (size > inode.cache.size() && size > call.process.identity.limit(RLIMIT_FSIZE)) {
    call.process.send_signal(SIGXFSZ, call.thread.id);
    return -EFBIG;
  }
  return size > file_size_max ? -EFBIG : 0;
}

SysResult resize_file(const Call& call, const DentryPtr& file, off_t size) {
  StoredInode& inode = *file->inode().stored();
  const auto wanted = static_cast<std::uint64_t>(size);
  if (const SysResult error = check_new_size(call, inode, wanted); error < 0) return error;
  if (const SysResult error = inode.cache.copy_original(); error < 0) return error;
  return call.later(truncate_file(call.process.env, file, wanted));
}

bool is_valid_allocation(Flags<allocation_names> mode) noexcept {
  if (mode.has(FALLOC_FL_PUNCH_HOLE))
    return mode.value == (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE);
  return mode.unknown() == 0;
}

// sync(2) reports no errors.
Task<SysResult> sync_disk(Env& env, Store* disk) {
  co_await sync_store(env, disk);
  co_return 0;
}

SysResult sync_descriptor(const Call& call, Fd fd, bool data_only) {
  FilePtr file = find_open_file(call, fd);
  if (file == nullptr) return -EBADF;
  if (file->is_sink()) return 0;
  return call.later(sync_file(call.process.env, std::move(file), data_only));
}

}  // namespace

SysResult sys_truncate(const Call& call, GuestString path, off_t size) {
  if (size < 0) return -EINVAL;
  const OrErrno<DentryPtr> file = find_path(call, in_working_directory, path);
  if (!file) return file.error();
  if (is_sink_device((*file)->inode())) return 0;
  if ((*file)->inode().type() != S_IFREG)
    return (*file)->inode().is_directory() ? -EISDIR : -EINVAL;
  if (const SysResult error = check_access(call.process.credentials(), **file, W_OK)) return error;
  const StoredInode* const inode = regular_inode(*file);
  if (inode == nullptr) return -EINVAL;
  return inode->executors > 0 ? -ETXTBSY : resize_file(call, *file, size);
}

SysResult sys_ftruncate(const Call& call, Fd fd, off_t size) {
  if (size < 0) return -EINVAL;
  const FilePtr file = find_open_file(call, fd);
  if (file == nullptr) return -EBADF;
  if (file->is_sink()) return 0;
  if (regular_inode(file->dentry) == nullptr || !is_open_for_writing(*file)) return -EINVAL;
  return resize_file(call, file->dentry, size);
}

SysResult sys_fallocate(const Call& call, Fd fd, Flags<allocation_names> mode, off_t offset,
                        off_t size) {
  const FilePtr file = find_open_file(call, fd);
  if (file == nullptr) return -EBADF;
  if (offset < 0 || size <= 0) return -EINVAL;
  if (!is_valid_allocation(mode)) return -EOPNOTSUPP;
  if (!is_open_for_writing(*file)) return -EBADF;
  const StoredInode* const inode = regular_inode(file->dentry);
  if (inode == nullptr) return dentry_of(file)->inode().type() == S_IFIFO ? -ESPIPE : -ENODEV;
  const auto begin = static_cast<std::uint64_t>(offset);
  const HostDisk::Extent extent{begin, begin + static_cast<std::uint64_t>(size)};
  if (extent.end > file_size_max) return -EFBIG;
  if (inode->disk().is_in_memory() && mode.has(~(FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE)))
    return -EOPNOTSUPP;
  if (mode.has(FALLOC_FL_COLLAPSE_RANGE))
    return call.refuse(EOPNOTSUPP, "FALLOC_FL_COLLAPSE_RANGE");
  if (mode.has(FALLOC_FL_INSERT_RANGE)) return call.refuse(EOPNOTSUPP, "FALLOC_FL_INSERT_RANGE");
  if (!mode.has(FALLOC_FL_KEEP_SIZE)) {
    if (const SysResult error = check_new_size(call, *inode, extent.end); error < 0) return error;
  }
  return call.later(allocate_file(call.process.env, file->dentry, mode.value, extent));
}

SysResult sys_fsync(const Call& call, Fd fd) { return sync_descriptor(call, fd, false); }

SysResult sys_fdatasync(const Call& call, Fd fd) { return sync_descriptor(call, fd, true); }

SysResult sys_sync(const Call& call) {
  return call.later(sync_disk(call.process.env, &call.process.file_system.mounts().disk()));
}

SysResult sys_syncfs(const Call& call, Fd fd) {
  const OrErrno<DentryPtr> file = find_open_dentry(call, fd);
  if (!file) return file.error();
  if (device_of((*file)->inode()) != disk_device) return 0;
  return call.later(sync_store(call.process.env, &call.process.file_system.mounts().disk()));
}

SysResult sys_sync_file_range(const Call& call, Fd fd, off_t offset, off_t size,
                              Flags<range_sync_names, unsigned> flags) {
  const OrErrno<DentryPtr> file = find_open_dentry(call, fd);
  if (!file) return file.error();
  if (flags.unknown() != 0 || offset < 0 || size < 0 || size > INT64_MAX - offset) return -EINVAL;
  const Inode& inode = (*file)->inode();
  return inode.type() == S_IFREG || inode.is_directory() ? 0 : -ESPIPE;
}

}  // namespace piccolo::posix
