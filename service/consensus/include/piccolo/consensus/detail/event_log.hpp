#pragma once

// Writes a line to the log for what an operator looks for afterwards: elections, changes of the
// members, lost members and a lost majority. A lasting state gets one line.

#include <cstdint>
#include <set>
#include <string>

#include "piccolo/consensus/detail/links.hpp"
#include "piccolo/consensus/detail/membership.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/node/raft/raft.hpp"

namespace piccolo::consensus {

class EventLog {
 public:
  EventLog(Env& env, const raft::Raft& raft, const Membership& membership);

  // After each step of the core.
  void stepped(bool is_leader_timeout) {
    if (raft_.role() != role_ || raft_.term() != term_ || raft_.leader() != leader_) {
      log_election(is_leader_timeout);
    }
    if (leader_ != 0 && logged_term_ != term_) log_leader();
    if (raft_.configured_at(raft_.commit_index()) != configured_at_) log_members();
    if (is_leader_timeout) review();
  }
  // `LinkHandler::changed`.
  void log_connection(const MemberStatus& member);

  std::uint64_t leader_changes() const noexcept { return leader_changes_; }

 private:
  void log_election(bool is_leader_timeout);
  void log_leader();
  void log_members();
  void review();

  Env& env_;
  const raft::Raft& raft_;
  const Membership& membership_;

  raft::Role role_ = raft::Role::follower;
  raft::Term term_;
  raft::ServerId leader_ = 0;
  raft::Term term_of_last_leader_ = 0;
  raft::Term logged_term_ = 0;  // the last one whose leader was logged
  std::uint64_t leader_changes_ = 0;
  raft::Configuration members_;      // the last committed ones
  raft::Index configured_at_;        // their entry
  raft::Index replayed_up_to_;       // changes up to this entry are from before the start
  std::set<std::string> connected_;  // addresses

  // Consecutive leader timeouts without a leader, and without a commit while entries wait for one.
  unsigned leaderless_ = 0;
  unsigned stalled_ = 0;
  raft::Index commit_index_ = 0;
};

}  // namespace piccolo::consensus
