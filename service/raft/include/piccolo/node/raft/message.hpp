#pragma once

// Messages between servers. The network may lose, repeat and reorder them.

#include <cstdint>
#include <variant>
#include <vector>

#include "piccolo/node/raft/entry.hpp"

namespace piccolo::raft {

// Section 5.2. With `is_pre_vote` (thesis, 9.6), the term of the message is the next one of the
// sender, which asks whether it would get votes before it begins an election.
struct RequestVote {
  Position last_log;
  bool is_pre_vote = false;
  bool is_transfer = false;  // the leader has asked for this election
};

struct RequestVoteReply {
  bool is_pre_vote = false;
  bool granted = false;
};

// Section 5.3. Also a heartbeat.
struct AppendEntries {
  Position prev_log;
  std::vector<Entry> entries;
  Index leader_commit = 0;
  std::uint64_t round = 0;  // of the leader's reads (thesis, 6.4)
};

struct AppendEntriesReply {
  // Whether the log contains `prev_log`.
  bool success = false;
  // If so, this log and the leader's are the same up to here, and this server has them on disk.
  Index match = 0;
  // If not: the index of `prev_log`, and the latest place where the logs may be the same.
  Index rejected = 0;
  Position hint;
  std::uint64_t round = 0;  // of the request
};

// Section 7. The content of the snapshot is transferred by the program.
struct InstallSnapshot {
  Snapshot snapshot;
};

struct InstallSnapshotReply {
  Index match = 0;
};

// Begin an election now (thesis, 3.10).
struct TimeoutNow {};

struct Message {
  ServerId from = 0;
  ServerId to = 0;
  Term term = 0;
  std::variant<RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply, InstallSnapshot,
               InstallSnapshotReply, TimeoutNow>
      body;
};

}  // namespace piccolo::raft
