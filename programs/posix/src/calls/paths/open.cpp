// open(2) and its relatives.

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "calls/paths/lookup.hpp"
#include "calls/paths/path_calls.hpp"
#include "files/pipe.hpp"
#include "fs/directory_file.hpp"
#include "fs/inotify.hpp"
#include "fs/mounts.hpp"
#include "fs/names.hpp"
#include "fs/regular_file.hpp"
#include "piccolo/net_sim/file_in_use.hpp"

namespace piccolo::posix {
namespace {

// As the kernel defines them. The C library has 0, or adds other flags.
constexpr int large_file_flag = 0100000;
constexpr int tmpfile_flag = O_TMPFILE & ~O_DIRECTORY;
constexpr int sync_flag = O_SYNC & ~O_DSYNC;

constexpr int path_flags = O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
constexpr int one_time_flags = O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC | O_CLOEXEC;

// Under this number the call keeps a named pipe while it waits for the other end.
constexpr Fd opening_pipe{-1};

struct Opening {
  int flags = 0;
  mode_t mode = 0;
  std::uint64_t restrictions = 0;

  bool has(int flag) const noexcept { return (flags & flag) != 0; }
  bool writes() const noexcept { return (flags & O_ACCMODE) != O_RDONLY || has(O_TRUNC); }
  bool reads() const noexcept { return (flags & O_ACCMODE) != O_WRONLY; }
  int kept_flags() const noexcept {
    return (flags & ~one_time_flags) | large_file_flag | (has(sync_flag) ? O_DSYNC : 0);
  }
};

SysResult add_descriptor(const Call& call, FilePtr file, Opening how) {
  return call.process.files.add(std::move(file), how.has(O_CLOEXEC));
}

SysResult check_open(const Credentials& user, const Dentry& file, Opening how) {
  Inode& inode = file.inode();
  if (how.has(O_CREAT) && inode.is_directory()) return -EISDIR;
  if (how.has(O_DIRECTORY) && !inode.is_directory()) return -ENOTDIR;
  if (inode.type() == S_IFLNK) return -ELOOP;
  if (inode.is_directory() && how.writes()) return -EISDIR;
  // A device of the real machine is never opened, as if the disk were mounted with nodev.
  if (inode.stored() != nullptr && (inode.type() == S_IFCHR || inode.type() == S_IFBLK))
    return -EACCES;
  const int access = (how.reads() ? R_OK : 0) | (how.writes() ? W_OK : 0);
  if (const SysResult error = check_access(user, file, access)) return error;
  if (how.has(O_NOATIME) && !user.acts_as_owner(stored_status(inode).st_uid)) return -EPERM;
  const bool can_be_direct = inode.stored() != nullptr && inode.type() == S_IFREG;
  return how.has(O_DIRECT) && !can_be_direct ? -EINVAL : 0;
}

// ---- regular files ----

FilePtr make_regular_file(const Call& call, const DentryPtr& file, Opening how) {
  auto opened = std::make_shared<RegularFile>(file, how.kept_flags(), call.process.is_linking());
  if (opened->is_for_writing()) opened->in_use = count_file_in_use(call.process.env);
  return opened;
}

Task<SysResult> open_on_disk(Call call, DentryPtr file, Opening how) {
  Env& env = call.process.env;
  const StoredInode& inode = *file->inode().stored();
  const std::string path = disk_path(*file);
  StorageRequest request = disk_request(StorageRequest::Kind::open, path);
  if (how.writes()) request.mode = how.has(O_CREAT) ? OpenMode::create : OpenMode::write;
  const HostDisk::Effect effect = [&](StorageRequest&) -> SysResult {
    if (how.writes() && inode.executors > 0) return -ETXTBSY;
    return inode.disk().lacks_descriptor(env) ? -EMFILE : 0;
  };
  const SysResult opened = co_await inode.disk().run(env, request, effect);
  if (opened < 0) co_return opened;
  FilePtr made = make_regular_file(call, file, how);
  if (how.has(O_TRUNC)) {
    const SysResult truncated = co_await truncate_file(env, file, 0);
    if (truncated < 0) co_return truncated;
  }
  co_return add_descriptor(call, std::move(made), how);
}

SysResult prepare_content(StoredInode& inode, Opening how) {
  if (how.writes() && inode.executors > 0) return -ETXTBSY;
  return how.writes() ? inode.cache.copy_original() : inode.cache.open_original();
}

SysResult open_regular(const Call& call, const DentryPtr& file, Opening how) {
  StoredInode& inode = *file->inode().stored();
  if (const SysResult error = prepare_content(inode, how); error < 0) return error;
  if (!inode.cache.is_original()) return call.later(open_on_disk(call, file, how));
  return add_descriptor(call, make_regular_file(call, file, how), how);
}

Task<SysResult> create_and_open(Call call, Place place, Opening how) {
  const mode_t mode = S_IFREG | (how.mode & ~call.process.file_system.umask);
  const SysResult created = co_await create_file(call.process.env, &place, mode);
  if (created == 0) co_return add_descriptor(call, make_regular_file(call, place.found, how), how);
  // Another call may have created it meanwhile.
  if (created != -EEXIST || how.has(O_EXCL)) co_return created;
  Inode& inode = place.found->inode();
  if (const SysResult error = check_open(call.process.credentials(), *place.found, how); error < 0)
    co_return error;
  if (inode.type() != S_IFREG) co_return -ENXIO;
  if (const SysResult error = prepare_content(*inode.stored(), how); error < 0) co_return error;
  co_return co_await open_on_disk(call, place.found, how);
}

SysResult open_temporary(const Call& call, const DentryPtr& directory, Opening how) {
  if (!directory->inode().is_directory()) return -ENOTDIR;
  if (const SysResult error = check_access(call.process.credentials(), *directory, W_OK | X_OK))
    return error;
  const StoredInode* const stored = directory->inode().stored();
  if (stored == nullptr) return -EOPNOTSUPP;
  if (directory->is_removed()) return -EPERM;
  const DentryPtr file = create_unnamed(caller_of(call), stored->store, directory,
                                        how.mode & ~call.process.file_system.umask, "");
  file->inode().stored()->can_get_name = !how.has(O_EXCL);
  return add_descriptor(call, make_regular_file(call, file, how), how);
}

// ---- other files ----

SysResult wait_for_peer(const Call& call, Opening how) {
  const FilePtr pipe = call.thread.held_files.back().second;
  if (!awaits_peer(*pipe)) return add_descriptor(call, pipe, how);
  call.thread.wait_for(pipe->watchers);
  return call_waits;
}

SysResult open_named_pipe(const Call& call, const DentryPtr& file, Opening how) {
  const auto describe = [inode = file->shared_inode()](struct stat& into) { inode->status(into); };
  OrErrno<FilePtr> end = open_fifo(file->inode().pipe, how.kept_flags(), describe);
  if (!end) return end.error();
  (*end)->dentry = file;
  call.thread.held_files.emplace_back(opening_pipe.number, std::move(*end));
  return wait_for_peer(call, how);
}

SysResult open_existing(const Call& call, const DentryPtr& file, Opening how) {
  Inode& inode = file->inode();
  if (const SysResult error = check_open(call.process.credentials(), *file, how); error < 0)
    return error;
  if (inode.is_directory()) {
    call.process.can_be_prepared = false;  // each start must cause the event
    report_event(*file, IN_OPEN);
    return add_descriptor(call, std::make_shared<DirectoryFile>(file, how.kept_flags()), how);
  }
  if (inode.stored() != nullptr && inode.type() == S_IFREG) return open_regular(call, file, how);
  if (inode.stored() != nullptr && inode.type() == S_IFIFO) return open_named_pipe(call, file, how);
  OrErrno<FilePtr> opened = inode.open(caller_of(call), how.kept_flags() | (how.flags & O_NOCTTY));
  if (!opened) return opened.error();
  (*opened)->flags &= ~O_NOCTTY;
  if ((*opened)->dentry == nullptr && file->parent() != nullptr) (*opened)->dentry = file;
  return add_descriptor(call, std::move(*opened), how);
}

SysResult open_or_create(const Call& call, const DentryPtr& start, const std::string& path,
                         Opening how) {
  const ResolveOptions options{!how.has(O_EXCL | O_NOFOLLOW), how.restrictions};
  OrErrno<Place> place = resolve_place(caller_of(call), start, path, options);
  if (!place) return place.error();
  if (place->has_slash && place->is_ordinary()) return -EISDIR;
  if (place->found == nullptr) return call.later(create_and_open(call, std::move(*place), how));
  return how.has(O_EXCL) ? -EEXIST : open_existing(call, place->found, how);
}

SysResult open_path(const Call& call, DirFd directory, GuestString name, Opening how) {
  if (call.file(opening_pipe) != nullptr) return wait_for_peer(call, how);
  if (how.has(O_CREAT) && how.has(O_DIRECTORY)) return -EINVAL;
  if (how.has(tmpfile_flag) && (!how.has(O_DIRECTORY) || !how.has(O_ACCMODE))) return -EINVAL;
  const OrErrno<std::string> path = call.string(name);
  if (!path) return path.error();
  if (!path->empty() && call.process.files.is_full()) return -EMFILE;
  const OrErrno<DentryPtr> start =
      start_of(call, directory.number, *path, (how.restrictions & RESOLVE_IN_ROOT) != 0);
  if (!start) return start.error();
  if (how.has(O_CREAT)) return open_or_create(call, *start, *path, how);
  const OrErrno<DentryPtr> file =
      resolve(caller_of(call), *start, *path, {!how.has(O_NOFOLLOW), how.restrictions});
  if (!file) return file.error();
  if (how.has(tmpfile_flag)) return open_temporary(call, *file, how);
  if (!how.has(O_PATH)) return open_existing(call, *file, how);
  if (how.has(O_DIRECTORY) && !(*file)->inode().is_directory()) return -ENOTDIR;
  return add_descriptor(call, std::make_shared<PathFile>(*file, how.flags & ~O_CLOEXEC), how);
}

SysResult check_open_how(const open_how& how) {
  constexpr std::uint64_t scopes = RESOLVE_BENEATH | RESOLVE_IN_ROOT;
  constexpr std::uint64_t known =
      scopes | RESOLVE_NO_XDEV | RESOLVE_NO_MAGICLINKS | RESOLVE_NO_SYMLINKS | RESOLVE_CACHED;
  const Flags<open_flag_names, std::uint64_t> flags{how.flags};
  const bool creates = flags.has(O_CREAT | tmpfile_flag);
  if (flags.unknown() != 0 || (how.resolve & ~known) != 0 || (how.resolve & scopes) == scopes)
    return -EINVAL;
  if (how.mode > (creates ? ALLPERMS : 0U)) return -EINVAL;
  if (flags.has(O_PATH) && flags.has(~std::uint64_t{path_flags})) return -EINVAL;
  return (how.resolve & RESOLVE_CACHED) != 0 && (creates || flags.has(O_TRUNC)) ? -EAGAIN : 0;
}

}  // namespace

SysResult sys_open(const Call& call, GuestString path, OpenFlags flags, Mode mode) {
  return sys_openat(call, in_working_directory, path, flags, mode);
}

SysResult sys_creat(const Call& call, GuestString path, Mode mode) {
  return sys_open(call, path, {O_CREAT | O_WRONLY | O_TRUNC}, mode);
}

// Linux ignores the flags that it does not know, and most others beside O_PATH.
SysResult sys_openat(const Call& call, DirFd directory, GuestString path, OpenFlags flags,
                     Mode mode) {
  const int used = flags.value & (flags.has(O_PATH) ? path_flags : ~flags.unknown());
  return open_path(call, directory, path, {used, mode.value & ALLPERMS});
}

SysResult sys_openat2(const Call& call, DirFd directory, GuestString path,
                      GuestPtr<const open_how> how, std::size_t size) {
  if (size < sizeof(open_how)) return -EINVAL;
  if (size > HostDisk::page_bytes) return -E2BIG;
  std::vector<std::byte> extension(size - sizeof(open_how));
  if (!call.process.read(extension, (how + 1).address)) return -EFAULT;
  if (std::ranges::any_of(extension, [](std::byte each) { return each != std::byte{0}; }))
    return -E2BIG;
  const auto wanted = call.read(how);
  if (!wanted) return -EFAULT;
  if (const SysResult error = check_open_how(*wanted); error < 0) return error;
  return open_path(
      call, directory, path,
      {static_cast<int>(wanted->flags), static_cast<mode_t>(wanted->mode), wanted->resolve});
}

SysResult sys_memfd_create(const Call& call, GuestString name,
                           Flags<memfd_flag_names, unsigned> flags) {
  constexpr std::size_t longest_name = 250;  // with its null
  if (flags.has(MFD_HUGETLB)) return call.refuse(EINVAL, "MFD_HUGETLB");
  if (flags.unknown() != 0) return -EINVAL;
  const OrErrno<std::string> text = call.string(name, longest_name);
  if (!text) return text.error() == -ENAMETOOLONG ? -EINVAL : text.error();
  const FsContext& context = call.process.file_system;
  const DentryPtr file = create_unnamed(caller_of(call), context.mounts().memfd_store(),
                                        context.root(), ACCESSPERMS, "memfd:" + *text);
  if (flags.has(MFD_ALLOW_SEALING)) file->inode().stored()->metadata.seals = 0;
  return call.process.files.add(std::make_shared<RegularFile>(file, O_RDWR | large_file_flag),
                                flags.has(MFD_CLOEXEC));
}

}  // namespace piccolo::posix
