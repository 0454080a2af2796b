#pragma once

// The file systems of a host, from its boot to its next power loss. The root is the simulated disk.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "fs/dentry.hpp"
#include "fs/store.hpp"

namespace piccolo::posix {

// A directory or a single file that hides what the disk has at its path.
struct Mount {
  std::string path;  // without links; outside of containers, a name in "/" or in "/etc"
  InodePtr root;
  // The rest is for containers. Without a root, it is a new file in memory with `text`, or else a
  // new tmpfs.
  std::optional<std::string> text = {};
  bool is_read_only = false;
};

class Mounts {
 public:
  // `program` is the first one of the host.
  Mounts(Env& env, const Executable& program);
  // Those of a host on which a program has started.
  static Mounts& of(Env& env);

  // Before the host's first program starts, and at each start of a container. Adds an empty tmpfs
  // at /dev/shm, and the mounts of the container.
  void mount_all(Env& env, std::vector<Mount> mounts);
  bool is_mounted() const noexcept { return !root_->mounts.empty(); }

  const DentryPtr& root() const noexcept { return root_; }
  // The file or directory at this absolute path without links, or null.
  DentryPtr find(const std::string& path) const;
  DentryPtr find_directory(const std::string& path) const;
  // As `mkdir -p` by root, but it takes no time and no fault affects it. Throws std::runtime_error.
  DentryPtr make_directories(Env& env, const std::string& path) const;

  Store& disk() const noexcept { return *disk_; }
  const RealFiles& real_files() const noexcept { return *disk_->real_files; }
  const std::shared_ptr<Store>& memfd_store() const noexcept { return memfds_; }

  // Null if the host is no container.
  const Executable::Container* container() const noexcept { return container_.get(); }
  const std::string& hostname() const noexcept { return hostname_; }
  // Those that `container` asks for, in its order. A tmpfs has no root.
  const std::vector<Mount>& of_container() const noexcept { return of_container_; }
  // The volume that hosts share, if the device is one of those that this host has mounted.
  Store* shared_store(dev_t device) const noexcept;
  // Whether programs may have left files that an image of the disk lacks.
  bool has_files_off_disk() const;

  // `Observer::program_loaded`, with the path that the file has in the current base tree.
  void report_loaded(Env& env, const std::string& path) const;
  // Call it before a program continues: see `PageCache`.
  void collect_stores(Env& env) const;

 private:
  void mount(const std::string& path, InodePtr root);
  Mount prepare(Env& env, const Executable::Container::Mount& wanted) const;
  void mount_in_container(Env& env, const Mount& mount);

  std::shared_ptr<const Executable::Container> container_;
  std::shared_ptr<Store> disk_;
  std::shared_ptr<Store> memfds_;
  DentryPtr root_;
  std::string first_directory_;
  std::string hostname_;
  std::vector<Mount> of_container_;
  std::vector<DentryPtr> mount_points_;  // keeps the dentries that mounting has changed
  std::uint32_t last_mount_ = 0;
};

}  // namespace piccolo::posix
