#pragma once

// Whether this member and the others can write, and what a leader does that cannot.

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
  // It is loading, or has not applied what its log had at the start or was committed a while ago.
  bool is_behind() const noexcept { return progress_.is_loading || health_.is_behind; }
  // The connected voter that has the most entries and is not behind, or 0.
  raft::ServerId successor() const;

  // Members of the store throttle their clients accordingly; see `Database`.
  void report_contention(Contention here);
  Contention contention_elsewhere() const noexcept { return contention_elsewhere_; }

 private:
  void review_contention(TimePoint now);
  bool is_disk_stalled();
  void review_leadership();

  Env& env_;
  const Settings& settings_;
  const ServerFiles& files_;
  const raft::Raft& raft_;
  const Links& links_;
  Steps& steps_;
  const Progress& progress_;
  Membership& membership_;
  Abilities& abilities_;
  DigestCheck& digests_;
  const Snapshots& snapshots_;

  MemberHealth health_;  // as announced
  TimePoint next_review_;
  TimePoint next_digest_;
  raft::Index to_apply_;  // see `is_behind`
  raft::Index committed_at_last_digest_ = 0;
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
