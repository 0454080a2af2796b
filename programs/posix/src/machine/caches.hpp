#pragma once

// The simulator keeps linked programs and what it has found in their code for later runs, and the
// latter also for other processes (`os::DiskCache`). No run may notice that, which tests check by
// turning these caches off (`os::are_caches_on`).

#include <sys/stat.h>

#include <cstdint>
#include <optional>

#include "piccolo/os/digests.hpp"
#include "piccolo/os/disk_cache.hpp"

namespace piccolo::posix {

// Identifies an open file in the keys of the disk cache. Nothing for a file of a simulated disk,
// and for code that is decoded about as fast as an entry is written.
inline std::optional<std::uint64_t> digest_for_cache(int file, std::uint64_t code_bytes) {
  constexpr std::uint64_t code_bytes_min = std::uint64_t{64} << 10U;
  struct stat status{};
  if (!os::DiskCache::of_user().is_on() || code_bytes < code_bytes_min ||
      ::fstat(file, &status) != 0 || status.st_nlink == 0)
    return std::nullopt;
  return os::digest_of_file(file);
}

}  // namespace piccolo::posix
