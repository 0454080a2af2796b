#pragma once

#include <cstdint>
#include <expected>

#include "files/file.hpp"

namespace piccolo::posix {

// Opens a file that has no path through /proc/PID/fd. A pipe gets another end, and never waits for
// its peer. Sockets and anonymous inodes, such as an eventfd, fail with ENXIO.
std::expected<FilePtr, std::int64_t> reopen(const FilePtr& file, int flags);

}  // namespace piccolo::posix
