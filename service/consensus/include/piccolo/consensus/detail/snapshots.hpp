#pragma once

// Snapshots: taken by this member, and loaded.

#include <cstdint>

#include "piccolo/consensus/detail/parts.hpp"
#include "piccolo/consensus/detail/snapshot_transfer.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::consensus {

class Snapshots {
 public:
  Snapshots(const Parts& parts, const SnapshotTransfer& transfer);

  // After entries were applied.
  void take_if_due();
  // Completes when the snapshot on disk has this entry. False if there is no space for one. It
  // first waits as long as the last snapshot took, so that repeated requests leave time for
  // commands.
  Task<bool> take_through(raft::Index index);
  // Replaces the data with that of the snapshot on disk, and again if that is replaced meanwhile.
  Task<Result<void>> load();

  bool is_taking() const noexcept { return is_taking_; }
  std::uint64_t bytes() const noexcept { return bytes_; }   // of the last one
  bool has_failed() const noexcept { return has_failed_; }  // the last one, for lack of space
  // The committed entries that no snapshot has replaced yet. A snapshot is due long before.
  bool is_log_too_long() const;

 private:
  std::uint64_t interval() const { return settings_.log_bytes + bytes_ / sizes_.snapshot_divisor; }
  bool is_resting(raft::Index wanted) const;
  Task<void> take();
  Task<Result<void>> write();
  bool is_outdated(raft::Index last_included) const;
  raft::Index last_unneeded(raft::Index last_included) const;
  Task<Result<void>> load_once();

  Env& env_;
  const Settings& settings_;
  const Sizes& sizes_;
  ServerFiles& files_;
  const raft::Raft& raft_;
  Steps& steps_;
  Progress& progress_;
  const SnapshotTransfer& transfer_;
  Machine& machine_;

  bool is_taking_ = false;
  std::uint64_t bytes_ = 0;
  bool has_failed_ = false;
  TimePoint not_before_;
  TimePoint rested_at_;
  RareLine failures_{LogLevel::warn};
};

}  // namespace piccolo::consensus
