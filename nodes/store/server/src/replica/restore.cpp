// Restores a backup of the store. The fencing numbers jump forward, so that the new store repeats
// none that the old one has given out since the backup.

#include <chrono>
#include <string>
#include <utility>

#include "keyspace/revision_jump.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/node/store/server_files.hpp"

namespace piccolo::store {

Task<Result<void>> ServerFiles::restore(std::string address) {
  auto jump = [&clock = env_.clock, revisions = RevisionJump()](std::string_view slice) mutable {
    if (!slice.empty()) {
      revisions.read(slice);
      return std::string();
    }
    const auto now = std::chrono::floor<std::chrono::milliseconds>(clock.wall_now());
    return revisions.slice(now.time_since_epoch().count());
  };
  return restore_with(std::move(address), std::move(jump));
}

}  // namespace piccolo::store
