#pragma once

// Whether this member and the others can write, and what a leader does that cannot.

#include <algorithm>

#include "piccolo/consensus/detail/abilities.hpp"
#include "piccolo/consensus/detail/digest_check.hpp"
#include "piccolo/consensus/detail/membership.hpp"
#include "piccolo/consensus/detail/parts.hpp"
#include "piccolo/consensus/detail/snapshots.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/node/store/contention.hpp"

namespace piccolo::consensus {

class Health {
 public:
  // `announced`: what the first `Hello` says.
  Health(const Parts& parts, MemberHealth announced, Membership& membership, Abilities& abilities,
         DigestCheck& digests, const Snapshots& snapshots);

  // After each step. Steps follow each other at least as often as heartbeats or elections. Returns
  // whether the periodic review was due.
  bool review_if_due();
  // Reads what the others announce, and tells them what has changed here.
  void review();

  bool can_write() const;
  // As the leader sees it.
  bool is_majority_full() const noexcept { return is_majority_full_; }
  bool store_can_write() const { return can_write() && !is_majority_full_; }
  // A leader has said that the entries up to this one are committed.
  void heard_of_commit(raft::Index index) noexcept;
  // It is loading, or has not applied what its log had at the start or what any leader has
  // committed a while ago. While the machine pauses, it is enough to have those entries.
  bool is_behind() const noexcept {
    return progress_.is_loading || progress_.applied < std::max(logged_at_start_, to_apply_);
  }
  // For the leader: whether this member lacks entries that were committed a while ago.
  bool lacks_entries(raft::ServerId server) const noexcept {
    return raft_.match_of(server) < long_committed_;
  }
  // The connected voter that has the most entries and is not behind, or 0.
  raft::ServerId successor() const;

  // Members of the store throttle their clients accordingly; see `Database`.
  void report_contention(Contention here);
  Contention contention_elsewhere() const noexcept { return contention_elsewhere_; }

 private:
  void review_progress();
  void review_contention(TimePoint now);
  bool is_disk_stalled();
  void review_leadership();

  Env& env_;
  const Settings& settings_;
  const ServerFiles& files_;
  const raft::Raft& raft_;
  const Links& links_;
  Steps& steps_;
  const Machine& machine_;
  const Progress& progress_;
  Membership& membership_;
  Abilities& abilities_;
  DigestCheck& digests_;
  const Snapshots& snapshots_;

  MemberHealth health_;  // as announced
  TimePoint next_review_;
  TimePoint next_digest_;
  raft::Index logged_at_start_;
  raft::Index to_apply_ = 0;
  // The latest committed entry that it has heard of: now, at the last digest, and at the one
  // before.
  raft::Index committed_ = 0;
  raft::Index committed_at_last_digest_ = 0;
  raft::Index long_committed_ = 0;
  struct {
    raft::Index index = 0;
    TimePoint at;
  } disk_progress_;
  bool is_majority_full_ = false;
  TimePoint no_step_down_before_;
  RareLine stepping_down_{LogLevel::warn};
  Contention contention_here_ = Contention::none;
  TimePoint contention_until_;
  Contention contention_elsewhere_ = Contention::none;
};

}  // namespace piccolo::consensus
