#include "piccolo/consensus/detail/event_log.hpp"

#include <algorithm>
#include <string>
#include <system_error>
#include <utility>

#include "piccolo/core/error.hpp"

namespace piccolo::consensus {

EventLog::EventLog(Env& env, const raft::Raft& raft, const Membership& membership)
    : env_(env),
      raft_(raft),
      membership_(membership),
      term_(raft.term()),
      members_(raft.configuration()),
      configured_at_(raft.configured_at(raft.log().last_index())),
      replayed_up_to_(configured_at_) {}

void EventLog::log_election(bool is_leader_timeout) {
  const bool was_leader = role_ == raft::Role::leader;
  const raft::Configuration& members = raft_.configuration();
  if (was_leader && is_leader_timeout && members.has_voter(raft_.self())) {
    env_.log.warn(
        "Lost the majority: fewer than {} of the {} voters answer. This node is no longer the "
        "leader of term {}",
        members.majority(), members.voters(), term_);
  } else if (was_leader) {
    env_.log.info("This node is no longer the leader of term {}", term_);
  }
  role_ = raft_.role();
  term_ = raft_.term();
  leader_ = raft_.leader();
  if (role_ == raft::Role::candidate) env_.log.info("This node is a candidate in term {}", term_);
  if (leader_ == 0) return;
  leaderless_ = 0;
  if (std::exchange(term_of_last_leader_, term_) != term_) ++leader_changes_;
}

// A new member hears from the leader before it has the list with its address.
void EventLog::log_leader() {
  if (leader_ == raft_.self()) {
    env_.log.info("This node is the leader of term {}", term_);
  } else if (raft_.configuration().find(leader_) != nullptr) {
    env_.log.info("[{}] is the leader of term {}", membership_.address_of(leader_), term_);
  } else {
    return;
  }
  logged_term_ = term_;
}

void EventLog::review() {
  constexpr unsigned lasting = 4;  // leader timeouts; an ordinary election takes two
  const raft::Configuration& members = raft_.configuration();
  const bool is_member = !membership_.is_fresh() && !membership_.was_removed();
  if (leader_ == 0 && is_member && ++leaderless_ == lasting) {
    const auto reached = std::ranges::count_if(members.servers, [this](const raft::Server& each) {
      return each.votes && membership_.is_reachable(each.id);
    });
    env_.log.warn(
        "No leader, so commands fail. This node reaches {} of the {} voters, itself included; a "
        "leader needs {}",
        reached, members.voters(), members.majority());
  }
  const bool has_moved = std::exchange(commit_index_, raft_.commit_index()) != raft_.commit_index();
  if (has_moved && stalled_ >= lasting) env_.log.info("Entries are being committed again");
  if (has_moved || role_ != raft::Role::leader || commit_index_ == raft_.log().last_index()) {
    stalled_ = 0;
  } else if (++stalled_ == lasting) {
    env_.log.warn(
        "Writes are stalled: a majority answers, but has not stored entry {}. Check the disks of "
        "the members",
        commit_index_ + 1);
  }
}

void EventLog::log_members() {
  if (raft_.commit_index() < replayed_up_to_) return;
  configured_at_ = raft_.configured_at(raft_.commit_index());
  const raft::Configuration before =
      std::exchange(members_, raft_.configuration_at(raft_.commit_index()));
  for (const raft::Server& server : before.servers) {
    if (members_.find(server.id) == nullptr) {
      env_.log.info("Members: [{}] was removed", server.address);
    }
  }
  for (const raft::Server& server : members_.servers) {
    const raft::Server* const old = before.find(server.id);
    if (old != nullptr && old->address != server.address) {
      env_.log.info("Members: [{}] has moved to [{}]", old->address, server.address);
    }
    if (old == nullptr || old->votes != server.votes) {
      env_.log.info("Members: [{}] is a {}", server.address, server.votes ? "voter" : "learner");
    }
  }
}

void EventLog::log_connection(const MemberStatus& member) {
  if (member.hello && member.hello->server == raft_.self()) return;
  if (member.problem == error_name(std::make_error_code(std::errc::operation_canceled))) return;
  const std::string address = member.address.to_string();
  if (member.connected) {
    if (connected_.insert(address).second) env_.log.info("Connected to [{}]", address);
  } else if (connected_.erase(address) != 0) {
    env_.log.warn("Lost the connection to [{}]: {}", address, member.problem);
  }
}

}  // namespace piccolo::consensus
