#pragma once

// A file, directory, link or device, under any name. Each file system derives its own inodes.
//
// Path resolution checks the type and the permissions, and handles "." and "..", before it calls
// these functions. A directory may keep its inodes, or make them anew for each lookup. An inode
// belongs to the host, so it keeps no `Env` and no `Process`.

#include <sys/stat.h>
#include <sys/types.h>

#include <cerrno>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "files/file.hpp"
#include "fs/credentials.hpp"

namespace piccolo::posix {

class FsContext;
class Inode;
class InodeWatch;
class Pipe;
class Process;
class Store;
class StoredInode;

using InodePtr = std::shared_ptr<Inode>;
using DentryPtr = std::shared_ptr<Dentry>;

// The time of the files that existed before the run: a day before worlds begin by default.
inline constexpr timespec time_of_old_files{1'767'139'200, 0};

// `st_dev` of each file system.
inline constexpr dev_t disk_device = 0x801;  // 8:1
inline constexpr dev_t memfd_device = 1;
inline constexpr dev_t dev_device = 5;
inline constexpr dev_t sys_device = 20;
inline constexpr dev_t proc_device = 21;
inline constexpr dev_t pts_device = 22;
inline constexpr dev_t shm_device = 23;
inline constexpr dev_t first_tmpfs_device = 64;      // of those that containers mount
inline constexpr dev_t first_shared_device = 0x810;  // of the volumes that hosts share

// Who resolves a path.
struct Caller {
  Env& env;
  FsContext& context;
  Process& process;
  int thread = 0;  // its id
};

struct DirectoryEntry {
  std::string name;
  ino_t number = 0;
  mode_t type = 0;  // S_IFDIR, for example
};

class Inode : public std::enable_shared_from_this<Inode> {
 public:
  // `type` is S_IFDIR, for example.
  explicit Inode(mode_t type) noexcept : type_(type & S_IFMT) {}
  virtual ~Inode() = default;
  Inode(const Inode&) = delete;
  Inode& operator=(const Inode&) = delete;

  mode_t type() const noexcept { return type_; }
  bool is_directory() const noexcept { return type_ == S_IFDIR; }
  // Fills in everything. The mode and the owner decide the permissions, and `st_dev` the file
  // system.
  virtual void status(struct stat& into) const = 0;

  // ---- directories ----
  // -ENOENT if there is no such name.
  virtual OrErrno<InodePtr> lookup(const Caller& /*caller*/, std::string_view /*name*/) {
    return std::unexpected(-ENOTDIR);
  }
  // In the order of getdents(2), without "." and "..".
  virtual std::vector<DirectoryEntry> list(const Caller& /*caller*/) { return {}; }

  // ---- symbolic links ----
  virtual OrErrno<std::string> read_link(const Caller& /*caller*/) {
    return std::unexpected(-EINVAL);
  }
  // Where a magic link leads, such as /proc/PID/fd/N; null for a link that leads to its text.
  virtual OrErrno<DentryPtr> jump(const Caller& /*caller*/) { return DentryPtr(); }

  // ---- regular files and devices ----
  // `flags` are those of open(2) that the file keeps. The caller sets `File::dentry` of a file that
  // has none, and fstat(2) then reports the status of this inode.
  virtual OrErrno<FilePtr> open(const Caller& /*caller*/, int /*flags*/) {
    return std::unexpected(-ENXIO);
  }

  // chmod(2) and utimensat(2) of a file that is not stored.
  virtual std::int64_t set_mode(mode_t /*mode*/) { return -EPERM; }
  virtual std::int64_t set_times(const StatusTimes& /*times*/) { return -EPERM; }
  // Null in a file system that programs cannot change.
  virtual StoredInode* stored() noexcept { return nullptr; }

  // A reboot ends these. Their owners keep the inode.
  std::weak_ptr<Pipe> pipe;          // of a named pipe that is open
  std::weak_ptr<File> socket;        // that is bound to it
  std::vector<InodeWatch*> watches;  // of inotify(7)

 private:
  friend class Dentry;
  const mode_t type_;
  std::vector<Dentry*> dentries_;  // its names that are in use
};

}  // namespace piccolo::posix
