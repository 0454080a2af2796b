// The words in which operators see the state of a member.

#include <algorithm>

#include "piccolo/consensus/detail/driver.hpp"

namespace piccolo::consensus {

std::string_view Driver::role() const {
  if (membership_->was_removed()) return "removed";
  const raft::Server* const self = raft_->configuration().find(raft_->self());
  switch (raft_->role()) {
    case raft::Role::leader:
      return "leader";
    case raft::Role::pre_candidate:
    case raft::Role::candidate:
      return "candidate";
    case raft::Role::follower:
      break;
  }
  return self != nullptr && !self->votes ? "learner" : "follower";
}

std::string_view Driver::part_of(const MemberStatus& member) const {
  const auto& servers = raft_->configuration_at(raft_->commit_index()).servers;
  const auto found = std::ranges::find(servers, member.address.to_string(), &raft::Server::address);
  if (found == servers.end()) return "none";
  return found->votes ? "voter" : "learner";
}

std::string_view Driver::state_of(const MemberStatus& member) const {
  if (member.hello && member.hello->server == raft_->self()) return "self";
  if (member.connected) return "connected";
  return member.problem.empty() ? std::string_view("connecting") : member.problem;
}

}  // namespace piccolo::consensus
