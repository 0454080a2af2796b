// The state of this member, and what it knows about the others.

#include <algorithm>
#include <string>

#include "replica/replica.hpp"

namespace piccolo::store {
namespace {

std::string_view role_of(const raft::Raft& raft, bool is_removed) {
  if (is_removed) return "removed";
  const raft::Server* const self = raft.configuration().find(raft.self());
  switch (raft.role()) {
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

// "voter", "learner", or "none" for a server that is not a member yet.
std::string_view part_of(const MemberStatus& member, const raft::Raft& raft) {
  const auto& servers = raft.configuration_at(raft.commit_index()).servers;
  const auto found = std::ranges::find(servers, member.address.to_string(), &raft::Server::address);
  if (found == servers.end()) return "none";
  return found->votes ? "voter" : "learner";
}

std::string_view state_of(const MemberStatus& member, const raft::Raft& raft) {
  if (member.hello && member.hello->server == raft.self()) return "self";
  if (member.connected) return "connected";
  return member.problem.empty() ? std::string_view("connecting") : member.problem;
}

}  // namespace

NodeStatus Replica::status() const {
  const raft::Raft& raft = *raft_;
  NodeStatus status;
  status.role = role_of(raft, membership_->was_removed());
  status.leader = membership_->address_of(raft.leader());
  status.has_leader = raft.leader() != 0;
  status.term = raft.term();
  status.leader_changes = event_log_->leader_changes();
  status.commit_index = raft.commit_index();
  status.applied_index = applied_;
  status.last_index = raft.log().last_index();
  status.configuration_index = raft.configured_at(raft.log().last_index());
  for (const MemberStatus& member : links_->members()) {
    const Hello hello = member.hello.value_or(Hello());
    status.members.push_back({member.address.to_string(), hello.client_address,
                              std::string(part_of(member, raft)),
                              std::string(state_of(member, raft)), raft.match_of(hello.server),
                              member.hello ? hello.data_version : 0});
  }
  status.data_version = keyspace_.data_version();
  status.newest_data_version = known_version_;
  status.is_repairing = files_.is_repairing();
  status.data_differs = digests_->differs();
  status.is_outvoted = digests_->is_outvoted();
  status.keys = keyspace_.size();
  status.keys_with_deadline = keyspace_.keys_with_deadline();
  status.revision = keyspace_.revision();
  status.data_bytes = keyspace_.used_bytes();
  status.quota_bytes = abilities_->quota_bytes();
  status.snapshot_bytes = snapshot_bytes_;
  status.is_taking_snapshot = is_taking_snapshot_;
  status.is_disk_full = !can_write();
  status.uptime = env_.clock.now() - started_;
  status.client_port = HostPort::parse(client_address_).value_or(HostPort()).port;
  status.clients_max = config_.limits.connections_max;
  status.failed_commands = failed_commands_;
  status.clients = client_counters_;
  return status;
}

}  // namespace piccolo::store
