#pragma once

// Reads snapshots outside of a running member, and turns a backup into a member's directory.

#include <memory>
#include <string>

#include "piccolo/core/env.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "state/state.hpp"

namespace piccolo::replication::detail {

// Loads the snapshot into a new state. Returns what is wrong with it, or an empty string: "is
// damaged".
Task<std::string> load_snapshot(store::SnapshotReader* reader, State* state);

// The directory must contain only the backup, at `ServerFiles::backup_path`. Afterwards it has the
// only member of a new group, and `state` has the content of the backup. Returns what is wrong with
// the backup, or an empty string.
Task<std::string> restore_backup(Env& env, std::string application, std::string address,
                                 State* state);

}  // namespace piccolo::replication::detail
