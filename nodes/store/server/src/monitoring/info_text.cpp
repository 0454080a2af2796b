// The reply to INFO.

#include <fmt/format.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>

#include "monitoring/node_status.hpp"

namespace piccolo::store {
namespace {

class InfoWriter {
 public:
  explicit InfoWriter(std::string& text) noexcept : text_(text) {}

  void section(std::string_view name) {
    if (!text_.empty()) text_ += "\r\n";
    fmt::format_to(std::back_inserter(text_), "# {}\r\n", name);
  }
  void field(std::string_view name, std::string_view value) {
    fmt::format_to(std::back_inserter(text_), "{}:{}\r\n", name, value);
  }
  void field(std::string_view name, std::uint64_t value) { field(name, fmt::to_string(value)); }

 private:
  std::string& text_;
};

// "1.50M", as in Redis.
std::string in_redis_units(std::uint64_t bytes) {
  constexpr std::array units{'K', 'M', 'G', 'T'};
  if (bytes < 1024) return fmt::format("{}B", bytes);
  double value = static_cast<double>(bytes) / 1024;
  std::size_t unit = 0;
  for (; value >= 1024 && unit + 1 < units.size(); ++unit) value /= 1024;
  return fmt::format("{:.2f}{}", value, units[unit]);
}

// The tools of b283275 need this section first, and take each field that begins with "member" for
// a member.
void write_consensus(const NodeStatus& status, InfoWriter& info) {
  info.section("Piccolo");
  info.field(status.is_master_in_info ? "raft_role" : "role", status.role);
  info.field("term", status.term);
  info.field("leader", status.leader);
  info.field("commit_index", status.commit_index);
  info.field("applied_index", status.applied_index);
  info.field("last_index", status.last_index);
  info.field("keys", status.keys);
  info.field("disk", status.is_disk_full ? "full" : "ok");
  info.field("configuration_index", status.configuration_index);
  info.field("data_version", status.data_version);
  info.field("newest_data_version", status.newest_data_version);
  const char* const data = status.data_differs ? "differs" : "ok";
  info.field("data", status.is_outvoted ? "outvoted" : data);
  info.field("disputed", status.is_disputed ? 1 : 0);
  info.field("repairing", status.is_repairing ? 1 : 0);
  info.field("revision", status.revision);
  info.field("leader_changes", status.leader_changes);
  info.field("founding_hosts", status.founding_hosts);
  std::size_t number = 0;
  for (const MemberView& member : status.members) {
    info.field(
        fmt::format("member{}", number++),
        fmt::format(
            "address={},client_address={},part={},state={},match_index={},newest_data_version={}",
            member.address, member.client_address, member.part, member.state, member.match_index,
            member.newest_data_version));
  }
}

void write_server(const NodeStatus& status, InfoWriter& info) {
  const auto seconds = static_cast<std::uint64_t>(status.uptime / std::chrono::seconds(1));
  info.section("Server");
  info.field("redis_version", "7.0.0");  // clients take from it which commands they can send
  info.field("piccolo_version", PICCOLO_STORE_VERSION);
  info.field("redis_mode", "standalone");
  info.field("tcp_port", status.client_port);
  info.field("uptime_in_seconds", seconds);
  info.field("uptime_in_days", seconds / 86'400);
}

void write_resources(const NodeStatus& status, InfoWriter& info) {
  info.section("Clients");
  info.field("connected_clients", status.statistics.clients.connected);
  info.field("maxclients", status.clients_max);
  info.field("blocked_clients", 0);
  info.field("pubsub_clients", status.statistics.clients.subscribers);
  info.section("Memory");
  info.field("used_memory", status.data_bytes);
  info.field("used_memory_human", in_redis_units(status.data_bytes));
  if (status.resident_bytes != 0) info.field("used_memory_rss", status.resident_bytes);
  info.field("max_request_bytes", status.request_bytes);
  info.field("maxmemory", status.quota_bytes);
  info.field("maxmemory_human", in_redis_units(status.quota_bytes));
  info.field("maxmemory_policy", "noeviction");
  info.field("mem_clients_normal", status.statistics.clients.buffer_bytes);
  info.section("Persistence");
  // Clients wait while this is 1. A node that loads its data forwards their commands.
  info.field("loading", 0);
  info.field("rdb_bgsave_in_progress", status.is_taking_snapshot ? 1 : 0);
  info.field("aof_enabled", 1);
  info.field("aof_rewrite_in_progress", 0);
}

void write_activity(const NodeStatus& status, InfoWriter& info) {
  info.section("Stats");
  info.field("total_connections_received", status.statistics.clients.accepted);
  info.field("total_commands_processed", status.statistics.clients.commands);
  info.field("rejected_connections", status.statistics.clients.rejected);
  info.field("evicted_keys", 0);
  info.field("acl_access_denied_auth", status.statistics.clients.failed_logins);
  info.field("failed_commands", status.statistics.failed_commands);
  info.field("disconnected_subscribers", status.statistics.clients.disconnected_subscribers);
  // Every member takes writes.
  info.section("Replication");
  info.field("role", "master");
  info.field("connected_slaves", 0);
  info.field("master_repl_offset", status.applied_index);

  info.section("Cluster");
  info.field("cluster_enabled", 0);
  info.section("Keyspace");
  if (status.keys == 0) return;
  info.field("db0",
             fmt::format("keys={},expires={},avg_ttl=0", status.keys, status.keys_with_deadline));
}

}  // namespace

std::string info_text(const NodeStatus& status) {
  std::string text;
  InfoWriter info(text);
  write_consensus(status, info);
  write_server(status, info);
  write_resources(status, info);
  write_activity(status, info);
  return text;
}

}  // namespace piccolo::store
