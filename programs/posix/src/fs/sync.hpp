#pragma once

// Makes changes durable. Each of these covers what Linux covers, and no more. Results are 0 or a
// negative error number.

#include <cstdint>
#include <memory>

#include "fs/dentry.hpp"
#include "piccolo/net_sim/host_disk.hpp"

namespace piccolo::posix {

// How many failed syncs of its inode an open file and its mappings know of. As on Linux, each open
// file reports a failure once, also if another one has caused it: its pages may be among the lost.
using KnownFailures = std::shared_ptr<std::uint32_t>;

// fsync(2), or fdatasync(2).
Task<std::int64_t> sync_file(Env& env, FilePtr file, bool data_only);
// A part of a stored regular file, as for O_DSYNC. `with_inode`: as for O_SYNC.
Task<std::int64_t> sync_extent(Env& env, DentryPtr file, KnownFailures known,
                               HostDisk::Extent extent, bool with_inode);
// syncfs(2).
Task<std::int64_t> sync_store(Env& env, Store* store);

}  // namespace piccolo::posix
