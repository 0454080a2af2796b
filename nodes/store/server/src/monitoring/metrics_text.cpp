// The metrics for Prometheus. See docs/store/monitoring.md.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <string_view>

#include "monitoring/node_status.hpp"

namespace piccolo::store {
namespace {

// A page must not have two samples for one address.
std::map<std::string, const MemberView*> members_by_address(const NodeStatus& status) {
  std::map<std::string, const MemberView*> members;
  for (const MemberView& each : status.members) members[each.address] = &each;
  return members;
}

void write_members(const NodeStatus& status, MetricsWriter& metrics) {
  const bool is_leader = status.role == "leader";
  metrics.flag("has_leader", "Whether this node knows a leader.", status.has_leader);
  metrics.flag("is_leader", "Whether this node is the leader.", is_leader);
  metrics.number("term", "The current term.", status.term);
  metrics.number("leader_changes_total", "New leaders that this node has seen.",
                 status.leader_changes);
  metrics.number("commit_index", "The last entry that is known to be committed.",
                 status.commit_index);
  metrics.number("applied_index", "The last entry that this node has applied.",
                 status.applied_index);
  for (const auto& [address, member] : members_by_address(status)) {
    const bool is_connected = member->state == "self" || member->state == "connected";
    metrics.flag("member_connected", "Whether this node reaches the member.", is_connected,
                 {{"member", address}});
  }
  if (!is_leader) return;
  for (const auto& [address, member] : members_by_address(status)) {
    metrics.number("member_lag_entries", "Log entries by which the member lags behind the leader.",
                   status.last_index - std::min(status.last_index, member->match_index),
                   {{"member", address}});
  }
}

void write_data(const NodeStatus& status, MetricsWriter& metrics) {
  metrics.number("data_version", "The version of the data.", status.data_version);
  metrics.flag("repairing", "Whether this member is replacing its damaged files.",
               status.is_repairing);
  metrics.flag("data_differs", "Whether the data of another member has diverged.",
               status.data_differs);
  metrics.number("keys", "Keys in the store.", status.keys);
  metrics.number("expiring_keys", "Keys with an expiry time.", status.keys_with_deadline);
  metrics.number("data_bytes", "The size of the data, as the quota counts it.", status.data_bytes);
  metrics.number("quota_bytes", "The data quota, or 0 if there is none.", status.quota_bytes);
  metrics.number("snapshot_bytes", "The size of the last snapshot.", status.snapshot_bytes);
  metrics.flag("disk_full", "Whether the disk of this node is full.", status.is_disk_full);
}

void write_clients(const NodeStatus& status, MetricsWriter& metrics) {
  const ClientCounters& clients = status.statistics.clients;
  metrics.number("clients", "Open client connections.", clients.connected);
  metrics.number("client_buffer_bytes", "Memory used by all client buffers.", clients.buffer_bytes);
  metrics.number("connections_total", "Accepted client connections.", clients.accepted);
  metrics.number("rejected_connections_total", "Client connections closed by a limit.",
                 clients.rejected);
  metrics.number("commands_total", "Commands that clients have sent to this node.",
                 clients.commands);
  metrics.number("failed_commands_total", "Commands that got TRYAGAIN, UNKNOWN or DISKFULL.",
                 status.statistics.failed_commands);
  metrics.number("failed_logins_total", "Failed logins.", clients.failed_logins);
  metrics.number("subscribers", "Connections with a subscription.", clients.subscribers);
  metrics.number("disconnected_subscribers_total",
                 "Subscribers that were disconnected, because they could have missed a change.",
                 clients.disconnected_subscribers);
}

void write_process(const NodeStatus& status, MetricsWriter& metrics) {
  const Statistics& statistics = status.statistics;
  metrics.histogram("read_seconds", "The time until a read of a client is answered.",
                    statistics.reads);
  metrics.histogram("write_seconds", "The time until a write of a client is answered.",
                    statistics.writes);
  metrics.histogram("sync_seconds", "The time to write and sync the log.", statistics.syncs);
  if (status.resident_bytes != 0) {
    metrics.number("resident_memory_bytes", "The resident memory of the process.",
                   status.resident_bytes);
  }
  if (status.memory_limit_bytes != 0) {
    metrics.number("memory_limit_bytes", "The memory that the process may use.",
                   status.memory_limit_bytes);
  }
  if (status.certificate_expiry) {
    metrics.number("certificate_expiry_timestamp_seconds",
                   "When the certificate of this member expires.",
                   static_cast<std::uint64_t>(status.certificate_expiry->time_since_epoch() /
                                              std::chrono::seconds(1)));
  }
}

}  // namespace

std::string metrics_text(const NodeStatus& status) {
  MetricsWriter metrics("piccolo_");
  metrics.number("build_info", "The version of Piccolo.", 1, {{"version", PICCOLO_STORE_VERSION}});
  metrics.number("uptime_seconds", "The time since this node was started.",
                 static_cast<std::uint64_t>(status.uptime / std::chrono::seconds(1)));
  write_members(status, metrics);
  write_data(status, metrics);
  write_clients(status, metrics);
  write_process(status, metrics);
  return metrics.text();
}

}  // namespace piccolo::store
