#include "fs/regular_file.hpp"

#include <linux/fiemap.h>
#include <linux/fs.h>
#include <sys/inotify.h>
#include <sys/uio.h>

#include <algorithm>
#include <utility>

#include "files/ioctl.hpp"
#include "fs/inotify.hpp"
#include "fs/mapped_pages.hpp"
#include "fs/sync.hpp"

namespace piccolo::posix {
namespace {

constexpr int seals_of_writes = F_SEAL_WRITE | F_SEAL_FUTURE_WRITE;

void note_write(Env& env, const Dentry& file) {
  StoredInode& inode = *file.inode().stored();
  inode.note_modification(env);
  inode.metadata.mode = without_privileges(inode.metadata.mode);
  report_event(file, IN_MODIFY);
}

bool is_sealed_against(const StoredInode& inode, std::uint64_t size) noexcept {
  const std::uint64_t now = inode.cache.size();
  return size != now && (inode.metadata.seals & (size > now ? F_SEAL_GROW : F_SEAL_SHRINK)) != 0;
}

std::int64_t allocate_now(Env& env, const Dentry& file, int mode, HostDisk::Extent extent) {
  StoredInode& inode = *file.inode().stored();
  const bool clears = (mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) != 0;
  const bool punches = (mode & FALLOC_FL_PUNCH_HOLE) != 0;
  const bool is_beyond = extent.end > inode.cache.size();
  if (clears && (inode.metadata.seals & seals_of_writes) != 0) return -EPERM;
  if (!punches && is_beyond && is_sealed_against(inode, extent.end)) return -EPERM;
  const auto reserve = [&] { return punches ? 0 : inode.disk().reserve(env, *inode.node, extent); };
  std::int64_t result = reserve();
  if (result == 0 && clears) result = inode.cache.punch_hole(env, extent);
  if (result == 0 && clears) result = reserve();  // what the hole has just freed
  if (result == 0 && is_beyond && (mode & FALLOC_FL_KEEP_SIZE) == 0)
    result = inode.cache.resize(env, extent.end);
  if (result == 0) note_write(env, file);
  return result;
}

}  // namespace

RegularFile::RegularFile(DentryPtr name, int status_flags, bool is_linking)
    : File(status_flags),
      known_failures(std::make_shared<std::uint32_t>(name->inode().stored()->failed_syncs)),
      inode_(*name->inode().stored()),
      is_of_linker_(is_linking && inode_.cache.is_original()),
      can_fail_(!is_of_linker_ && !inode_.metadata.origin.is_installed &&
                !inode_.metadata.origin.path.starts_with("/etc/")) {
  dentry = std::move(name);
  if (is_for_writing()) ++inode_.writers;
  report_use(IN_OPEN);
}

RegularFile::~RegularFile() {
  if (is_for_writing()) --inode_.writers;
  report_use(is_for_writing() ? IN_CLOSE_WRITE : IN_CLOSE_NOWRITE);
}

void RegularFile::report_use(std::uint32_t events) const {
  if (!is_of_linker_) report_event(*dentry, events);
}

bool RegularFile::is_for_writing() const noexcept {
  return (flags & O_ACCMODE) == O_WRONLY || (flags & O_ACCMODE) == O_RDWR;
}

const std::string& RegularFile::path() {
  if (path_.empty()) path_ = disk_path(*dentry);
  return path_;
}

bool RegularFile::is_misaligned(std::uint64_t offset, std::size_t bytes) const noexcept {
  constexpr std::uint64_t sector = 512;
  return (flags & O_DIRECT) != 0 && !inode_.disk().is_in_memory() && (offset | bytes) % sector != 0;
}

// ---- reading ----

bool RegularFile::is_stored() const noexcept {
  return can_fail_ || !inode_.cache.is_original() || (flags & O_DIRECT) != 0;
}

std::int64_t RegularFile::read(std::span<std::byte> into) {
  return load_now(nullptr, into, std::nullopt);
}

std::int64_t RegularFile::read_at(std::uint64_t offset, std::span<std::byte> into) {
  return load_now(nullptr, into, offset);
}

std::int64_t RegularFile::load_now(Env* env, std::span<std::byte> into,
                                   std::optional<std::uint64_t> offset) {
  const std::uint64_t at = offset.value_or(position_);
  if (at < inode_.cache.size() && is_misaligned(at, into.size())) return -EINVAL;
  const std::int64_t got = inode_.cache.read(env, at, into);
  if (got >= 0 && env != nullptr && (flags & O_NOATIME) == 0) inode_.note_access(*env);
  if (got <= 0) return got;
  if (!offset) position_ += static_cast<std::uint64_t>(got);
  report_use(IN_ACCESS);
  return got;
}

Task<std::int64_t> RegularFile::load(Env& env, std::span<std::byte> into,
                                     std::optional<std::uint64_t> offset) {
  if (inode_.cache.is_original()) co_return load_now(&env, into, offset);
  StorageRequest request = disk_request(StorageRequest::Kind::read, path());
  request.buffer = into;
  const HostDisk::Effect effect = [&](StorageRequest& due) {
    due.offset = offset.value_or(position_);
    return load_now(&env, into, offset);
  };
  co_return co_await inode_.disk().run(env, request, effect);
}

// ---- writing ----

std::int64_t RegularFile::store_now(Env& env, StorageRequest& request,
                                    const StoreOptions& options) {
  const std::uint64_t size = inode_.cache.size();
  const bool appends = request.kind == StorageRequest::Kind::append;
  const std::uint64_t at = request.offset = appends ? size : options.offset.value_or(position_);
  const std::uint64_t limit = std::min(options.size_limit, file_size_max);
  if (at >= limit) return -EFBIG;
  request.data = request.data.first(std::min<std::uint64_t>(request.data.size(), limit - at));
  if ((inode_.metadata.seals & seals_of_writes) != 0) return -EPERM;
  if (is_sealed_against(inode_, std::max(size, at + request.data.size()))) return -EPERM;
  if (is_misaligned(at, request.data.size())) return -EINVAL;
  const std::int64_t written = inode_.cache.write(env, at, request.data);
  if (written <= 0) return written;
  if (!options.offset) position_ = at + static_cast<std::uint64_t>(written);
  note_write(env, *dentry);
  return written;
}

Task<std::int64_t> RegularFile::store(Env& env, std::span<const std::byte> data,
                                      StoreOptions options) {
  using Kind = StorageRequest::Kind;
  if (data.empty()) co_return 0;
  const bool appends = (flags & O_APPEND) != 0 || (options.flags & RWF_APPEND) != 0;
  const bool syncs_inode = (flags & O_SYNC) == O_SYNC || (options.flags & RWF_SYNC) != 0;
  const bool syncs = syncs_inode || (flags & O_DSYNC) != 0 || (options.flags & RWF_DSYNC) != 0;
  StorageRequest request = disk_request(appends ? Kind::append : Kind::write, path());
  request.data = data;
  HostDisk::Extent extent;
  const HostDisk::Effect effect = [&](StorageRequest& due) {
    if (due.data.size() < data.size()) {  // killed, which Linux only notices between pages
      const std::uint64_t at = appends ? inode_.cache.size() : options.offset.value_or(position_);
      const std::uint64_t rest = (at + due.data.size()) % HostDisk::page_bytes;
      due.data = due.data.first(due.data.size() - std::min<std::uint64_t>(rest, due.data.size()));
    }
    const std::int64_t result = store_now(env, due, options);
    extent.begin = due.offset;
    return result;
  };
  const std::int64_t written = co_await inode_.disk().run(env, request, effect);
  if (written <= 0 || !syncs) co_return written;
  extent.end = extent.begin + static_cast<std::uint64_t>(written);
  const std::int64_t synced =
      co_await sync_extent(env, dentry, known_failures, extent, syncs_inode);
  co_return synced < 0 ? synced : written;
}

Task<std::int64_t> truncate_file(Env& env, DentryPtr file, std::uint64_t size) {
  StoredInode& inode = *file->inode().stored();
  const std::string path = disk_path(*file);
  StorageRequest request = disk_request(StorageRequest::Kind::truncate, path);
  request.offset = size;
  const HostDisk::Effect effect = [&](StorageRequest&) {
    const std::int64_t result =
        is_sealed_against(inode, size) ? -EPERM : inode.cache.resize(env, size);
    if (result == 0) note_write(env, *file);
    return result;
  };
  co_return co_await inode.disk().run(env, request, effect);
}

Task<std::int64_t> allocate_file(Env& env, DentryPtr file, int mode, HostDisk::Extent extent) {
  const HostDisk& disk = file->inode().stored()->disk();
  const std::string path = disk_path(*file);
  StorageRequest request = disk_request(StorageRequest::Kind::allocate, path);
  request.offset = extent.end;
  const HostDisk::Effect effect = [&](StorageRequest&) {
    return allocate_now(env, *file, mode, extent);
  };
  co_return co_await disk.run(env, request, effect);
}

// ---- the rest ----

std::int64_t RegularFile::seek(std::int64_t offset, int from) {
  const std::uint64_t size = inode_.cache.size();
  if (from == SEEK_DATA || from == SEEK_HOLE) {
    if (static_cast<std::uint64_t>(offset) >= size) return -ENXIO;
    const std::uint64_t found = inode_.cache.find(static_cast<std::uint64_t>(offset), from);
    if (from == SEEK_DATA && found == size) return -ENXIO;
    position_ = found;
    return static_cast<std::int64_t>(found);
  }
  if (from != SEEK_SET && from != SEEK_CUR && from != SEEK_END) return -EINVAL;
  const std::uint64_t base = from == SEEK_CUR ? position_ : from == SEEK_END ? size : 0;
  const std::uint64_t position = base + static_cast<std::uint64_t>(offset);
  if (position > file_size_max) return -EINVAL;  // also if it is negative
  position_ = position;
  return static_cast<std::int64_t>(position);
}

std::int64_t RegularFile::unread_bytes() {
  return static_cast<std::int64_t>(inode_.cache.size() - std::min(position_, inode_.cache.size()));
}

std::int64_t RegularFile::ioctl(const Ioctl& request) {
  switch (request.request) {
    case FICLONE:
    case FICLONERANGE:
      return -EOPNOTSUPP;  // as on ext4
    case FIGETBSZ:
      return request.output(static_cast<int>(HostDisk::page_bytes));
    case FS_IOC_GETFLAGS:
      return request.output(inode_.disk().is_in_memory() ? 0 : FS_EXTENT_FL);
    case FS_IOC_SETFLAGS:
      return request.refuse(EOPNOTSUPP, "FS_IOC_SETFLAGS");
    case FS_IOC_FIEMAP:
      return request.refuse(EOPNOTSUPP, "FS_IOC_FIEMAP");
    default:
      return -ENOTTY;
  }
}

std::int64_t RegularFile::seals() const {
  return inode_.disk().is_in_memory() ? inode_.metadata.seals : -EINVAL;
}

std::int64_t RegularFile::add_seals(int added) {
  constexpr int known = F_SEAL_SEAL | F_SEAL_SHRINK | F_SEAL_GROW | seals_of_writes;
  int& present = inode_.metadata.seals;
  if (!is_for_writing()) return -EPERM;
  if ((added & ~known) != 0 || !inode_.disk().is_in_memory()) return -EINVAL;
  if ((present & F_SEAL_SEAL) != 0) return -EPERM;
  if ((added & ~present & F_SEAL_WRITE) != 0 && inode_.cache.has_writable_mappings()) return -EBUSY;
  present |= added;
  return 0;
}

OrErrno<std::shared_ptr<FilePages>> RegularFile::map(bool is_shared, bool is_writable) {
  const bool stores = is_shared && is_writable;
  const bool is_sealed = (inode_.metadata.seals & seals_of_writes) != 0;
  if ((flags & O_ACCMODE) != O_RDONLY && (flags & O_ACCMODE) != O_RDWR)
    return std::unexpected(-EACCES);
  if (stores && !is_for_writing()) return std::unexpected(-EACCES);
  if (stores && is_sealed) return std::unexpected(-EPERM);
  // A shared mapping must show later writes. Copying costs too much for the large files that
  // runtimes map, such as the modules of a JVM.
  constexpr std::uint64_t most_copied = 16U << 20U;
  if (is_shared && !inode_.metadata.origin.is_installed && inode_.cache.size() <= most_copied) {
    if (const std::int64_t copied = inode_.cache.copy_original(); copied < 0)
      return std::unexpected(copied);
  }
  OrErrno<std::shared_ptr<FilePages>> pages =
      map_stored_file(dentry, known_failures, is_for_writing() && !is_sealed);
  if (pages && stores) (*pages)->allow_stores();
  return pages;
}

}  // namespace piccolo::posix
