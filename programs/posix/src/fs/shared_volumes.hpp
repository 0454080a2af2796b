#pragma once

// The volumes that several containers mount. Each is one file system in memory, which lasts as long
// as the world: no fault affects it, and its locks, named pipes and sockets connect the hosts.

#include <string>

#include "fs/inode.hpp"
#include "piccolo/posix/executable.hpp"

namespace piccolo::posix {

// Its top, which can be a single file. As in Docker, a volume that is empty gets the files that the
// `root` of the container has at the target.
InodePtr shared_volume(Env& env, const std::string& root,
                       const Executable::Container::Mount& mount);

}  // namespace piccolo::posix
