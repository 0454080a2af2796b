// Restores a backup of the store. The fencing numbers jump forward, so that the new store repeats
// none that the old one has given out since the backup.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "keyspace/revision_jump.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/node/store/server_files.hpp"

namespace piccolo::store {
namespace {

std::int64_t wall_ms_of_restore(const Clock& clock) {
  return std::chrono::floor<std::chrono::milliseconds>(clock.wall_now()).time_since_epoch().count();
}

}  // namespace

// It reads the whole backup, because an earlier restore has appended its counters at the end.
Task<Result<std::string>> ServerFiles::check_clock_for_restore() {
  const std::string path(backup_path);
  Result<SnapshotReader> backup = co_await SnapshotReader::open(env_.storage, path);
  if (!backup) co_return failure(backup.error());
  for (RevisionJump revisions;;) {
    const Result<std::vector<std::byte>> slice = co_await backup->next();
    if (!slice) co_return failure(slice.error());
    if (slice->empty()) co_return revisions.complaint_about_clock(wall_ms_of_restore(env_.clock));
    revisions.read({reinterpret_cast<const char*>(slice->data()), slice->size()});
  }
}

Task<Result<void>> ServerFiles::restore(std::string address) {
  auto jump = [&clock = env_.clock, revisions = RevisionJump()](std::string_view slice) mutable {
    if (!slice.empty()) {
      revisions.read(slice);
      return std::string();
    }
    return revisions.slice(wall_ms_of_restore(clock));
  };
  return restore_with(std::move(address), std::move(jump));
}

}  // namespace piccolo::store
