#include "calls/paths/lookup.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <utility>

#include "fs/context.hpp"
#include "fs/names.hpp"

namespace piccolo::posix {
namespace {

Task<SysResult> create_socket_later(Env& env, Place place, mode_t mode,
                                    std::function<void(const DentryPtr&)> bound) {
  const SysResult created = co_await create_file(env, &place, mode);
  if (created == 0) bound(place.found);
  co_return created == -EEXIST ? -EADDRINUSE : created;
}

OrErrno<DentryPtr> dentry_at(const Call& call, int descriptor) {
  if (descriptor == AT_FDCWD) return call.process.file_system.working_directory;
  if (call.process.files.find(descriptor) == nullptr) return std::unexpected(-EBADF);
  return dentry_of(call.process.files.share(descriptor));
}

}  // namespace

Caller caller_of(const Call& call) noexcept {
  return {call.process.env, call.process.file_system, call.process, call.thread.id};
}

OrErrno<DentryPtr> start_of(const Call& call, int directory, std::string_view path, bool is_root) {
  if (path.empty()) return std::unexpected(-ENOENT);
  const bool is_absolute = path.front() == '/' && !is_root;
  OrErrno<DentryPtr> start =
      is_absolute ? call.process.file_system.root() : dentry_at(call, directory);
  if (!start) return start;
  if (!(*start)->inode().is_directory()) return std::unexpected(-ENOTDIR);
  if (call.process.is_linking())
    call.process.linked_files.push_back((is_absolute ? "" : (*start)->path() + "/").append(path));
  return start;
}

OrErrno<DentryPtr> find_path(const Call& call, int directory, std::string_view path, int flags) {
  if (path.empty() && (flags & AT_EMPTY_PATH) != 0) return dentry_at(call, directory);
  const OrErrno<DentryPtr> start = start_of(call, directory, path);
  if (!start) return start;
  return resolve(caller_of(call), *start, path, {.follows = (flags & AT_SYMLINK_NOFOLLOW) == 0});
}

OrErrno<DentryPtr> find_path(const Call& call, DirFd directory, GuestString path, int flags) {
  const OrErrno<std::string> text = call.string(path);
  if (!text) return std::unexpected(text.error());
  return find_path(call, directory.number, *text, flags);
}

OrErrno<Place> find_place(const Call& call, int directory, std::string_view path) {
  const OrErrno<DentryPtr> start = start_of(call, directory, path);
  if (!start) return std::unexpected(start.error());
  return resolve_place(caller_of(call), *start, path);
}

OrErrno<Place> find_place(const Call& call, DirFd directory, GuestString path) {
  const OrErrno<std::string> text = call.string(path);
  if (!text) return std::unexpected(text.error());
  return find_place(call, directory.number, *text);
}

FilePtr find_open_file(const Call& call, Fd fd) {
  const File* const file = call.process.files.find(fd.number);
  if (file == nullptr || (file->flags & O_PATH) != 0) return nullptr;
  return call.process.files.share(fd.number);
}

OrErrno<DentryPtr> find_open_dentry(const Call& call, Fd fd) {
  const FilePtr file = find_open_file(call, fd);
  if (file == nullptr) return std::unexpected(-EBADF);
  return dentry_of(file);
}

std::int64_t create_socket_name(const Call& call, const File& socket, std::string_view path,
                                std::function<void(const DentryPtr&)> bound) {
  OrErrno<Place> place = find_place(call, AT_FDCWD, path);
  if (!place) return place.error();
  const auto& changed = socket.changed_status;  // fchmod(2) limits the mode
  const mode_t wanted = changed == nullptr ? ACCESSPERMS : changed->mode.value_or(ACCESSPERMS);
  const mode_t mode = S_IFSOCK | (wanted & ~call.process.file_system.umask);
  return call.later(
      create_socket_later(call.process.env, std::move(*place), mode, std::move(bound)));
}

OrErrno<FilePtr> find_socket(const Call& call, std::string_view path) {
  const OrErrno<DentryPtr> found = find_path(call, AT_FDCWD, path);
  if (!found) return std::unexpected(found.error());
  if (!permits(call.process.credentials(), (*found)->inode(), W_OK))
    return std::unexpected(-EACCES);
  FilePtr socket = (*found)->inode().socket.lock();
  if (socket == nullptr) return std::unexpected(-ECONNREFUSED);
  return socket;
}

}  // namespace piccolo::posix
