#pragma once

// Reads snapshots outside of a running member, and turns a backup into a member's directory, or a
// directory into a backup.

#include <memory>
#include <string>

#include "piccolo/consensus/detail/salvage.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "state/state.hpp"

namespace piccolo::replication::detail {

// Loads the snapshot into a new state. Returns what is wrong with it, or an empty string: "is
// damaged".
Task<std::string> load_snapshot(store::SnapshotReader* reader, State* state);

struct NumberingOptions {
  // Unless this is set, the group gets the newest format, and `Context::index` jumps ahead.
  bool keeps_numbering = false;
  // Restore the backup even if the clock cannot ensure new numbers.
  bool allows_repeats = false;
};

// The directory must contain only the backup, at `ServerFiles::backup_path`. Afterwards it has the
// only member of a new group, and `state` has the content of the backup. Returns what is wrong with
// the backup, or an empty string. `last_index` is the number after which the index continues.
Task<std::string> restore_backup(Env& env, std::string application, std::string address,
                                 NumberingOptions numbering, State* state,
                                 std::uint64_t* last_index);

// `consensus::salvage` for a new state.
Task<Result<void>> salvage_state(Env& env, std::string application, State* state,
                                 consensus::Remains* remains);

}  // namespace piccolo::replication::detail
