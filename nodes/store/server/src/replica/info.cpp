// The state of this member, and what it knows about the others.

#include <algorithm>
#include <string>

#include "piccolo/node/store/tls.hpp"
#include "replica/replica.hpp"

namespace piccolo::store {
namespace {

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
  const raft::Raft& raft = driver_.raft();
  NodeStatus status;
  status.role = driver_.role();
  status.leader = driver_.membership().address_of(raft.leader());
  status.has_leader = raft.leader() != 0;
  status.term = raft.term();
  status.leader_changes = driver_.event_log().leader_changes();
  status.commit_index = raft.commit_index();
  status.applied_index = driver_.progress().applied;
  status.last_index = raft.log().last_index();
  status.configuration_index = raft.configured_at(raft.log().last_index());
  for (const MemberStatus& member : driver_.links().members()) {
    const Hello hello = member.hello.value_or(Hello());
    status.members.push_back({member.address.to_string(), hello.client_address,
                              std::string(driver_.part_of(member)),
                              std::string(driver_.state_of(member)), raft.match_of(hello.server),
                              member.hello ? hello.data_version : 0});
  }
  status.founding_hosts = driver_.membership().founding_hosts();
  status.data_version = data_.keyspace.data_version();
  status.newest_data_version = known_version_;
  status.is_repairing = driver_.files().is_repairing();
  status.data_differs = driver_.digests().differs();
  status.is_disputed = driver_.digests().is_disputed();
  status.is_outvoted = driver_.digests().is_outvoted();
  status.keys = data_.keyspace.size();
  status.keys_with_deadline = data_.keyspace.keys_with_deadline();
  status.revision = data_.keyspace.revision();
  status.data_bytes = data_.keyspace.used_bytes();
  status.quota_bytes = driver_.abilities().quota_bytes();
  status.snapshot_bytes = driver_.snapshots().bytes();
  status.is_taking_snapshot = driver_.snapshots().is_taking();
  status.is_disk_full = !driver_.health().can_write();
  status.is_behind = driver_.health().is_behind();
  status.uptime = env_.clock.now() - started_;
  status.client_port = HostPort::parse(driver_.settings().client_address).value_or(HostPort()).port;
  status.clients_max = config_.limits.connections_max;
  status.request_bytes = driver_.abilities().request_bytes();
  status.is_master_in_info = !config_.store.sentinel_name.empty();
  if (config_.store.resident_bytes != nullptr)
    status.resident_bytes = config_.store.resident_bytes();
  status.memory_limit_bytes = config_.store.memory_limit_bytes;
  status.certificate_expiry = tls_.certificate_expiry();
  status.statistics = statistics_;
  status.statistics.syncs = driver_.sync_times();
  return status;
}

Database::Topology Replica::topology() const {
  Topology topology{{},
                    driver_.raft().leader(),
                    driver_.raft().term(),
                    driver_.raft().configuration().majority(),
                    driver_.progress().applied};
  const std::vector<MemberStatus> known = driver_.links().members();
  for (const raft::Server& server : driver_.raft().configuration().servers) {
    const bool is_self = server.id == driver_.raft().self();
    const Hello* const present = driver_.links().hello_of(server.id);
    const Hello* hello = present;
    for (const MemberStatus& member : known) {
      if (hello == nullptr && member.hello && member.hello->server == server.id)
        hello = &*member.hello;
    }
    if (hello == nullptr && !is_self) continue;
    Topology::Member member =
        is_self ? announced_member(server, driver_.settings().announced,
                                   driver_.settings().client_address)
                : announced_member(server, hello->announced, hello->client_address);
    member.is_self = is_self;
    member.is_connected = is_self || present != nullptr;
    topology.members.push_back(std::move(member));
  }
  return topology;
}

Task<Result<void>> Replica::next_leader(std::uint64_t term) {
  co_return co_await driver_.leader_known().wait_after(term);
}

}  // namespace piccolo::store
