// The metrics for Prometheus. See docs/store/monitoring.md.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>

#include "monitoring/node_status.hpp"

namespace piccolo::store {
namespace {

class MetricsWriter {
 public:
  explicit MetricsWriter(std::string& text) noexcept : text_(text) {}

  // Begins a metric. It is a counter if its name ends in "_total", and otherwise a gauge.
  void describe(std::string_view name, std::string_view help) {
    name_ = name;
    fmt::format_to(std::back_inserter(text_), "# HELP piccolo_{0} {1}\n# TYPE piccolo_{0} {2}\n",
                   name, help, name.ends_with("_total") ? "counter" : "gauge");
  }
  void sample(std::string_view label, std::string_view text, std::uint64_t value) {
    fmt::format_to(std::back_inserter(text_), "piccolo_{}{{{}=\"", name_, label);
    for (const char letter : text) {
      if (letter == '"' || letter == '\\' || letter == '\n') text_ += '\\';
      text_ += letter == '\n' ? 'n' : letter;
    }
    fmt::format_to(std::back_inserter(text_), "\"}} {}\n", value);
  }
  void number(std::string_view name, std::string_view help, std::uint64_t value) {
    describe(name, help);
    fmt::format_to(std::back_inserter(text_), "piccolo_{} {}\n", name, value);
  }
  void flag(std::string_view name, std::string_view help, bool is_set) {
    number(name, help, is_set ? 1 : 0);
  }

  void histogram(std::string_view name, std::string_view help, const Histogram& durations) {
    const auto to = std::back_inserter(text_);
    fmt::format_to(to, "# HELP piccolo_{0} {1}\n# TYPE piccolo_{0} histogram\n", name, help);
    const auto seconds = [](auto us) { return fmt::to_string(static_cast<double>(us) / 1e6); };
    std::uint64_t count = 0;
    for (std::size_t bucket = 0; bucket < durations.counts.size(); ++bucket) {
      count += durations.counts[bucket];
      const bool is_last = bucket == Histogram::bounds.size();
      fmt::format_to(to, "piccolo_{}_bucket{{le=\"{}\"}} {}\n", name,
                     is_last ? "+Inf" : seconds(Histogram::bounds[bucket]), count);
    }
    fmt::format_to(to, "piccolo_{0}_sum {1}\npiccolo_{0}_count {2}\n", name,
                   seconds(durations.sum_us), count);
  }

 private:
  std::string& text_;
  std::string_view name_;
};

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
  metrics.describe("member_connected", "Whether this node reaches the member.");
  for (const MemberView& member : status.members) {
    const bool is_connected = member.state == "self" || member.state == "connected";
    metrics.sample("member", member.address, is_connected ? 1 : 0);
  }
  if (!is_leader) return;
  metrics.describe("member_lag_entries", "Log entries by which the member lags behind the leader.");
  for (const MemberView& member : status.members) {
    metrics.sample("member", member.address,
                   status.last_index - std::min(status.last_index, member.match_index));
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
  std::string text;
  MetricsWriter metrics(text);
  metrics.describe("build_info", "The version of Piccolo.");
  metrics.sample("version", PICCOLO_STORE_VERSION, 1);
  metrics.number("uptime_seconds", "The time since this node was started.",
                 static_cast<std::uint64_t>(status.uptime / std::chrono::seconds(1)));
  write_members(status, metrics);
  write_data(status, metrics);
  write_clients(status, metrics);
  write_process(status, metrics);
  return text;
}

}  // namespace piccolo::store
