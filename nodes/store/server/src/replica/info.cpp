// The state of this member, and what it knows about the others.

#include <algorithm>
#include <string>

#include "piccolo/node/store/tls.hpp"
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

// Members before protocol version 5 announce nothing.
Database::Topology::Member announced_member(const raft::Server& server,
                                            const Hello::Announced& announced,
                                            const std::string& client_address) {
  const HostPort listening = HostPort::parse(client_address).value_or(HostPort());
  std::string host = announced.host.empty() ? listening.host : announced.host;
  if (const Result<Address> address = Address::parse(host); address && address->is_unspecified()) {
    host = HostPort::parse(server.address).value_or(HostPort()).host;
  }
  return {server.id, std::move(host),
          announced.client_port != 0 ? announced.client_port : listening.port,
          announced.sentinel_port};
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
  status.applied_index = data_.index;
  status.last_index = raft.log().last_index();
  status.configuration_index = raft.configured_at(raft.log().last_index());
  for (const MemberStatus& member : links_->members()) {
    const Hello hello = member.hello.value_or(Hello());
    status.members.push_back({member.address.to_string(), hello.client_address,
                              std::string(part_of(member, raft)),
                              std::string(state_of(member, raft)), raft.match_of(hello.server),
                              member.hello ? hello.data_version : 0});
  }
  status.founding_hosts = membership_->founding_hosts();
  status.data_version = data_.keyspace.data_version();
  status.newest_data_version = known_version_;
  status.is_repairing = files_.is_repairing();
  status.data_differs = digests_->differs();
  status.is_outvoted = digests_->is_outvoted();
  status.keys = data_.keyspace.size();
  status.keys_with_deadline = data_.keyspace.keys_with_deadline();
  status.revision = data_.keyspace.revision();
  status.data_bytes = data_.keyspace.used_bytes();
  status.quota_bytes = abilities_->quota_bytes();
  status.snapshot_bytes = snapshots_->bytes();
  status.is_taking_snapshot = snapshots_->is_taking();
  status.is_disk_full = !health_->can_write();
  status.is_behind = health_->is_behind();
  status.uptime = env_.clock.now() - started_;
  status.client_port = HostPort::parse(client_address_).value_or(HostPort()).port;
  status.clients_max = config_.limits.connections_max;
  status.request_bytes = abilities_->request_bytes();
  status.is_master_in_info = !config_.store.sentinel_name.empty();
  if (config_.store.resident_bytes != nullptr)
    status.resident_bytes = config_.store.resident_bytes();
  status.memory_limit_bytes = config_.store.memory_limit_bytes;
  status.certificate_expiry = tls_->certificate_expiry();
  status.statistics = statistics_;
  return status;
}

Database::Topology Replica::topology() const {
  Topology topology{
      {}, raft_->leader(), raft_->term(), raft_->configuration().majority(), data_.index};
  const std::vector<MemberStatus> known = links_->members();
  for (const raft::Server& server : raft_->configuration().servers) {
    const bool is_self = server.id == raft_->self();
    const Hello* const present = links_->hello_of(server.id);
    const Hello* hello = present;
    for (const MemberStatus& member : known) {
      if (hello == nullptr && member.hello && member.hello->server == server.id)
        hello = &*member.hello;
    }
    if (hello == nullptr && !is_self) continue;
    Topology::Member member =
        is_self ? announced_member(server, announced_, client_address_)
                : announced_member(server, hello->announced, hello->client_address);
    member.is_self = is_self;
    member.is_connected = is_self || present != nullptr;
    topology.members.push_back(std::move(member));
  }
  return topology;
}

Task<Result<void>> Replica::next_leader(std::uint64_t term) {
  co_return co_await leader_known_.wait_after(term);
}

}  // namespace piccolo::store
