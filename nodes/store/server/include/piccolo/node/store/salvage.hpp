#pragma once

// Makes a backup from the files of one stopped member, when the store has lost its majority.

#include <cstdint>
#include <string>

#include "piccolo/core/env.hpp"
#include "piccolo/core/result.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/raft/entry.hpp"

namespace piccolo::store {

struct Salvaged {
  Salvaged() = default;
  std::string path;     // of the backup, in the directory
  raft::Position last;  // entry that it includes
  std::uint64_t keys = 0;
  // What was damaged or not understood. After a success: the place at which the log was cut off, or
  // empty.
  std::string problem;
  bool is_outvoted = false;  // the majority had other data
};

// Changes the directory of the process, so give it a copy. Applies all entries of the log, because
// each may have been acknowledged. Fails with `no_message_available` if there is none, with
// `damaged_data` if the snapshot is damaged, with `unknown_version`, and with the errors of
// `Storage`.
Task<Result<void>> salvage(Env& env, Salvaged* result);

}  // namespace piccolo::store
