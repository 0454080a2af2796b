#pragma once

#include <sys/stat.h>

#include <array>
#include <cstdint>

namespace piccolo::posix {

// Identifies the content of a real file, for caches. A new file can have the number of a removed
// one, and a copy can have the time of modification of its original.
using FileVersion = std::array<std::uint64_t, 5>;

inline FileVersion version_of(const struct stat& file) noexcept {
  return {file.st_dev, file.st_ino, static_cast<std::uint64_t>(file.st_size),
          static_cast<std::uint64_t>(file.st_ctim.tv_sec),
          static_cast<std::uint64_t>(file.st_ctim.tv_nsec)};
}

}  // namespace piccolo::posix
