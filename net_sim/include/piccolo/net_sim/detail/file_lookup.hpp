#pragma once

// Lets an observer look at a file without changing the run. `HostDisk::peek` reads it.

#include <string>
#include <string_view>

#include "piccolo/net_sim/disk_node.hpp"
#include "piccolo/net_sim/observer.hpp"

namespace piccolo {
class World;
}

namespace piccolo::detail {

struct FoundFile {
  DiskNodePtr node;  // null if the path names no regular file
  std::string shown_path;
};

// `path` is as in `Observer::storage_used`.
FoundFile look_up_file(World& world, ProcessId process, std::string_view path);

}  // namespace piccolo::detail
