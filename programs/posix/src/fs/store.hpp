#pragma once

// A file system that programs can change: the simulated disk, or a tmpfs.

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "fs/real_files.hpp"
#include "piccolo/net_sim/host_disk.hpp"

namespace piccolo::posix {

class FileLocks;
class PageCache;

class Store {
 public:
  // The disk of the host.
  Store(Env& env, RealFiles files) : disk(env), device(disk_device), real_files(std::move(files)) {}
  // An empty tmpfs.
  explicit Store(dev_t number) : device(number) {}

  HostDisk disk;
  const dev_t device;
  std::optional<RealFiles> real_files;
  // Only in a volume that hosts share: its locks, and the host that has used a futex in it.
  std::shared_ptr<FileLocks> shared_locks;
  std::string futex_host;
  std::vector<PageCache*> mapped_for_writing;  // on the disk
  std::uint32_t renames = 0;                   // for the cookies of inotify(7)
};

}  // namespace piccolo::posix
