#pragma once

// Keeps what was expensive to compute for other processes and later commands. No result may depend
// on it: an entry that is missing, damaged or cannot be written is only computed again.
// docs/reference/cache.md describes it for users.
//
// Each entry is a private file with a checksum and the value. It appears atomically, so processes
// share the directory without locks. No descriptor stays open.

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace piccolo::os {

// False with PICCOLO_CACHES=off, which also turns off the caches that are only in memory.
bool are_caches_on() noexcept;

// `$XDG_CACHE_HOME/piccolo`, or else `$HOME/.cache/piccolo`. Empty if neither variable is an
// absolute path.
std::string cache_root();

class DiskCache {
 public:
  static constexpr std::uint64_t default_limit = std::uint64_t{1} << 30U;

  // The directory and its two parents are created when an entry is stored. `limit` is in bytes.
  explicit DiskCache(const std::string& directory, std::uint64_t limit = default_limit);
  // The one in `cache_root()`.
  static DiskCache& of_user();

  // Without a directory, or with PICCOLO_CACHES=off, it finds and stores nothing.
  bool is_on() const noexcept { return !directory_.empty() && are_caches_on(); }
  // The key must cover all that the value depends on, apart from the build of this program and of
  // its libraries: each build finds only its own entries.
  std::optional<std::string> find(std::string_view key) const noexcept;
  // Makes room by removing the entries that were not used for the longest time. Leaves out a value
  // of more than a quarter of the limit, or of the free space of the disk.
  void store(std::string_view key, std::string_view value) noexcept;

  const std::string& directory() const noexcept { return directory_; }  // without symbolic links
  std::uint64_t used_bytes() const;
  // Returns false if an entry could not be removed.
  [[nodiscard]] bool clear() const;
  // Whether this real directory is the cache, or a private parent that has nothing else. Simulated
  // programs must not see those, because they appear when the first entry is stored.
  bool owns(const std::string& path) const;

 private:
  std::string path_of(std::string_view key) const;
  bool make_room(std::uint64_t bytes);

  std::string directory_;
  std::string base_;  // its parent's parent
  std::uint64_t limit_;
  std::atomic<std::uint64_t> room_ = 0;  // bytes that may be stored before the next pruning
};

}  // namespace piccolo::os
