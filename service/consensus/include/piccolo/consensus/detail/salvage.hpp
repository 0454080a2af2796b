#pragma once

// Makes a backup from the files of one stopped member, when its group has lost the majority.

#include <string>
#include <string_view>

#include "piccolo/core/env.hpp"
#include "piccolo/core/result.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/raft/entry.hpp"

namespace piccolo::consensus {

// An empty state machine that `salvage` fills. Exceptions of these functions pass through it.
class Salvager {
 public:
  // If there is a snapshot, these two get its slices and its end.
  virtual Result<void> restore(std::string_view slice) = 0;
  virtual void end_restore() {}
  // Applies an entry with commands, or returns what it has that this version does not understand.
  virtual std::string apply(std::string_view entry) = 0;
  // These two produce the backup, and the second returns false at its end.
  virtual void begin_snapshot() = 0;
  virtual bool next_slice(std::string& slice) = 0;

 protected:
  ~Salvager() = default;
};

struct Remains {
  std::string path;     // of the backup, in the directory
  raft::Position last;  // entry that it includes
  // What was damaged or not understood. After a success, it is the place at which the log was cut
  // off, or empty.
  std::string problem;
  bool is_outvoted = false;  // the majority had other data
};

// Changes the directory of the process, so give it a copy. Applies all entries of the log, because
// each may have been acknowledged. Fails with `no_message_available` if there is none, with
// `damaged_data` if the snapshot is damaged, with `unknown_version` and `foreign_data`, and with
// the errors of `Storage`. `application` is empty for the store.
Task<Result<void>> salvage(Env& env, std::string application, Salvager* machine, Remains* result);

}  // namespace piccolo::consensus
