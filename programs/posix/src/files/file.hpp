#pragma once

// What a file descriptor refers to: a file, a pipe, a socket. Several descriptors can share one.
//
// Only tasks wait. All functions return a result of at least 0, or a negative error number; -EAGAIN
// means that the caller can wait until the file changes, and try again. The caller checks the
// access mode and O_PATH.

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <span>

#include "files/changed_status.hpp"
#include "files/watch_list.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo {
struct Env;
}  // namespace piccolo

namespace piccolo::posix {

class Dentry;
class FilePages;
class Ioctl;
class LockOwner;

// A value, or a negative error number.
template <class T>
using OrErrno = std::expected<T, std::int64_t>;

// See `File::store`.
struct StoreOptions {
  std::optional<std::uint64_t> offset;    // without one, at the position of the file, which moves
  int flags = 0;                          // RWF_APPEND, RWF_DSYNC, RWF_SYNC; the file adds its own
  std::uint64_t size_limit = UINT64_MAX;  // RLIMIT_FSIZE
};

class File {
 public:
  explicit File(int status_flags) noexcept : flags(status_flags) {}
  virtual ~File() = default;
  File(const File&) = delete;
  File& operator=(const File&) = delete;

  virtual std::int64_t read(std::span<std::byte> /*into*/) { return -EINVAL; }
  // As `read`, but leaves the bytes there.
  virtual std::int64_t peek(std::span<std::byte> /*into*/) { return -EINVAL; }
  virtual std::int64_t write(std::span<const std::byte> /*data*/) { return -EINVAL; }
  virtual std::int64_t read_at(std::uint64_t /*offset*/, std::span<std::byte> /*into*/) {
    return -ESPIPE;
  }
  virtual std::int64_t write_at(std::uint64_t /*offset*/, std::span<const std::byte> /*data*/) {
    return -ESPIPE;
  }
  virtual std::int64_t seek(std::int64_t /*offset*/, int /*from*/) { return -ESPIPE; }
  // The number of bytes that `read` would give (FIONREAD).
  virtual std::int64_t unread_bytes() { return -ENOTTY; }
  virtual std::int64_t status(struct stat& into) const = 0;
  // Whether it can be passed to a program that was started separately, and outlive this one.
  virtual bool can_change_owner() const noexcept { return false; }
  // Whether ftruncate(2) and fsync(2) succeed although nothing is stored.
  virtual bool is_sink() const noexcept { return false; }
  // The events of poll(2) that are true now.
  virtual int ready() { return POLLIN | POLLOUT; }
  // False if it is always ready, so that epoll refuses it.
  virtual bool can_poll() const noexcept { return true; }
  virtual std::int64_t ioctl(const Ioctl& /*request*/) { return -ENOTTY; }
  // F_GET_SEALS and F_ADD_SEALS.
  virtual std::int64_t seals() const { return -EINVAL; }
  virtual std::int64_t add_seals(int /*added*/) { return -EINVAL; }
  // What /proc/PID/fd shows after "anon_inode:" if the file has no name and is no pipe or socket.
  virtual const char* anonymous_name() const noexcept { return "[file]"; }

  // ---- regular files ----
  // If this is true, `load` and `store` take the place of `read`, `read_at`, `write` and
  // `write_at`. They can take time on the disk, which no signal interrupts. `env` is that of the
  // caller, who keeps the file and the bytes until the task ends. With O_DIRECT they check the
  // offset and the size, and the caller checks the addresses.
  virtual bool is_stored() const noexcept { return false; }
  // Without an offset, at the position of the file, which moves.
  virtual Task<std::int64_t> load(Env& /*env*/, std::span<std::byte> /*into*/,
                                  std::optional<std::uint64_t> /*offset*/) {
    co_return -EINVAL;
  }
  // Can be short. -EFBIG if it begins at or after the limit.
  virtual Task<std::int64_t> store(Env& /*env*/, std::span<const std::byte> /*data*/,
                                   StoreOptions /*options*/) {
    co_return -EINVAL;
  }
  // For mmap(2), with MAP_SHARED and PROT_WRITE as given. Checks the access mode and the seals.
  virtual OrErrno<std::shared_ptr<FilePages>> map(bool /*is_shared*/, bool /*is_writable*/) {
    return std::unexpected(-ENODEV);
  }

  // If it has no name. Can be null; the ends of a pipe share it.
  std::shared_ptr<ChangedStatus> changed_status;
  std::shared_ptr<Dentry> dentry;  // its name in the file system; null for pipes, sockets and such
  int flags;                       // O_NONBLOCK, O_APPEND and the access mode
  // How long a call that waits for the file does so; without a time, forever.
  std::optional<Duration> read_patience;
  std::optional<Duration> write_patience;
  std::shared_ptr<Watcher> owner;  // one of the watchers: sends SIGIO (F_SETOWN)
  WatchList watchers;
  std::shared_ptr<LockOwner> locks;  // of flock(2) and F_OFD_SETLK; null before the first one
};

using FilePtr = std::shared_ptr<File>;

}  // namespace piccolo::posix
