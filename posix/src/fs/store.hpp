#pragma once

// A file system that programs can change: the simulated disk, or a tmpfs.

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "fs/real_files.hpp"
#include "piccolo/net_sim/host_disk.hpp"

namespace piccolo::posix {

class PageCache;

class Store {
 public:
  // The disk of the host, which has the files of the current base tree.
  Store(Env& env, std::string working_directory)
      : disk(env),
        device(disk_device),
        real_files(std::in_place, os::current_tree(), std::move(working_directory)) {}
  // An empty tmpfs.
  explicit Store(dev_t number) : device(number) {}

  HostDisk disk;
  const dev_t device;
  const std::optional<RealFiles> real_files;
  std::vector<PageCache*> mapped_for_writing;  // on the disk
  std::uint32_t renames = 0;                   // for the cookies of inotify(7)
};

}  // namespace piccolo::posix
