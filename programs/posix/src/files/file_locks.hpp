#pragma once

// The advisory locks of a host or of a shared volume: those of fcntl(2) on ranges of bytes, and
// those of flock(2). The two kinds do not see each other.

#include <sys/types.h>

#include <compare>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "files/watch_list.hpp"

namespace piccolo::posix {

class File;
class LockOwner;

enum class LockKind : std::uint8_t { record, flock };

// What is locked.
struct LockTarget {
  static LockTarget of(const File& file, LockKind kind);
  auto operator<=>(const LockTarget&) const = default;

  dev_t device = 0;
  ino_t inode = 0;
  dev_t special = 0;  // tells devices apart, whose open files do not know their inode
  LockKind kind = LockKind::record;
};

struct Lock {
  static constexpr std::int64_t end_of_any_file = std::numeric_limits<std::int64_t>::max();

  std::int64_t first = 0;
  std::int64_t last = end_of_any_file;
  bool is_exclusive = false;
  int process = -1;  // -1 if it belongs to an open file
};

class FileLocks {
 public:
  struct Conflict {
    const LockOwner* owner = nullptr;
    Lock lock;
  };

  // The first lock of another owner that excludes this one.
  std::optional<Conflict> conflict(const LockOwner* owner, const LockTarget& target,
                                   const Lock& wanted) const noexcept;
  // Notes that a thread is about to wait for `released`. False if its process would then wait for
  // itself (EDEADLK); as on Linux, only record locks of processes count.
  bool begin_wait(const Watcher& thread, const LockOwner* owner, const LockTarget& target,
                  const Lock& wanted);
  // Whether the owner has a lock there that is exclusive or not, as asked.
  bool holds(const LockOwner* owner, const LockTarget& target, bool is_exclusive) const noexcept;

  WatchList released;

 private:
  friend class LockOwner;
  struct Holding {
    const LockOwner* owner = nullptr;
    std::vector<Lock> locks;  // sorted, and never empty
  };
  struct Wait {
    const Watcher* thread = nullptr;
    const LockOwner* owner = nullptr;
    LockTarget target;
    Lock wanted;
  };

  // Whether the owner has any lock on the target afterwards.
  bool replace(const LockOwner* owner, const LockTarget& target, const Lock& range, bool unlocks);

  std::map<LockTarget, std::vector<Holding>> holdings_;  // the oldest first
  std::vector<Wait> waits_;
};

// A descriptor table or an open file. Its locks end with it.
class LockOwner {
 public:
  LockOwner() = default;
  ~LockOwner();
  LockOwner(const LockOwner&) = delete;
  LockOwner& operator=(const LockOwner&) = delete;

  // Replaces what it has in that range. There must be no conflict.
  void lock(const std::shared_ptr<FileLocks>& among, const LockTarget& target, const Lock& lock);
  void unlock(const LockTarget& target, const Lock& range = {});
  bool has_locks() const noexcept { return !targets_.empty(); }

 private:
  std::map<LockTarget, std::shared_ptr<FileLocks>> targets_;
};

}  // namespace piccolo::posix
