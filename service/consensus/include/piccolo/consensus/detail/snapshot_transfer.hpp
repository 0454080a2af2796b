#pragma once

// The content of snapshots on its way between members. The consensus core only sees
// `InstallSnapshot`, and the receiver's core sees it when all of the content has arrived.

#include <cstdint>
#include <map>
#include <memory>

#include "piccolo/consensus/detail/membership.hpp"
#include "piccolo/consensus/detail/parts.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::consensus {

class SnapshotTransfer {
 public:
  SnapshotTransfer(const Parts& parts, const Membership& membership);

  // ---- the leader ----

  // Sends this `InstallSnapshot` and the snapshot on disk. If that fails, the core gets
  // `SnapshotLost`.
  Task<void> send(std::shared_ptr<const raft::Message> message);
  // A member that got an earlier snapshot needs the entries after it. Returns the last entry up to
  // `index` that none of them needs, but keeps at most `bytes` more.
  raft::Index last_unneeded(raft::Index index, std::uint64_t bytes) const;

  // ---- the receiver ----

  // An `InstallSnapshot` has arrived. An unfinished transfer is dropped.
  void announced(raft::Message message);
  // False if a part is missing: then the leader sends all of it again.
  Task<bool> receive(raft::ServerId from, SnapshotSlice slice);
  // Drops an unfinished transfer whose sender no longer leads, or whose entries have arrived in
  // another way. Its file is removed before the next snapshot is written.
  void drop_stale() {
    if (incoming_.content &&
        (incoming_.message.term < raft_.term() ||
         incoming_.content->snapshot().last_included.index <= raft_.commit_index())) {
      incoming_.content.reset();
    }
  }
  // For the step of `InstallSnapshot`: its content, written but not finished.
  std::shared_ptr<SnapshotWriter> take_received() { return std::move(received_); }

 private:
  Task<bool> deliver(raft::ServerId to, raft::Position wanted, std::uint64_t attempt);

  Env& env_;
  const Settings& settings_;
  ServerFiles& files_;
  const raft::Raft& raft_;
  Links& links_;
  Steps& steps_;
  const Membership& membership_;

  struct Outgoing {
    std::uint64_t attempt = 0;  // only the last one counts
    raft::Index last_included = 0;
  };
  std::map<raft::ServerId, Outgoing> sent_;
  RareLine sending_{LogLevel::info};

  struct Incoming {
    raft::Message message;
    std::shared_ptr<SnapshotWriter> content;
    std::uint64_t bytes = 0;
    bool is_writing = false;
  };
  Incoming incoming_;
  std::shared_ptr<SnapshotWriter> received_;  // complete, until its step
};

}  // namespace piccolo::consensus
