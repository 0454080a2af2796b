#pragma once

// What a node tells an operator, as the reply to INFO and as metrics.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "piccolo/core/metrics.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/node/store/client_port.hpp"

namespace piccolo::store {

// A member, as this node sees it.
struct MemberView {
  std::string address;
  std::string client_address;             // empty: unknown
  std::string part;                       // "voter", "learner", or "none": it has not joined yet
  std::string state;                      // "self", "connected", or why it is not
  std::uint64_t match_index = 0;          // only known to the leader: it has the log up to here
  std::uint32_t newest_data_version = 0;  // that it knows; 0: never heard of it
};

// Since the start of the process.
struct Statistics {
  ClientCounters clients;
  std::uint64_t failed_commands = 0;  // with TRYAGAIN, UNKNOWN or DISKFULL
  DurationHistogram reads;            // answered commands of this member's clients
  DurationHistogram writes;
  DurationHistogram syncs;  // of the log
};

struct NodeStatus {
  std::string role;
  std::string leader;  // its address, or "unknown"
  bool has_leader = false;
  std::uint64_t term = 0;
  std::uint64_t leader_changes = 0;  // seen since the start of the process
  std::uint64_t commit_index = 0;
  std::uint64_t applied_index = 0;
  std::uint64_t last_index = 0;
  std::uint64_t configuration_index = 0;
  std::vector<MemberView> members;
  std::uint64_t founding_hosts = 0;  // see `Membership::founding_hosts`

  std::uint32_t data_version = 0;
  std::uint32_t newest_data_version = 0;  // that this node knows
  bool is_behind = false;                 // see `Health::is_behind`
  bool is_repairing = false;
  bool data_differs = false;  // from that of another member
  bool is_disputed = false;   // it is unknown which of the two is right
  bool is_outvoted = false;   // a majority agrees on other data
  std::uint64_t keys = 0;
  std::uint64_t keys_with_deadline = 0;
  std::uint64_t revision = 0;
  std::uint64_t data_bytes = 0;
  std::uint64_t quota_bytes = 0;  // 0: none
  std::uint64_t snapshot_bytes = 0;
  bool is_taking_snapshot = false;
  bool is_disk_full = false;

  Duration uptime{};
  std::uint16_t client_port = 0;
  std::uint64_t clients_max = 0;
  std::uint64_t request_bytes = 0;
  bool is_master_in_info = false;    // see `StoreConfig::sentinel_name`
  std::uint64_t resident_bytes = 0;  // 0: unknown
  std::uint64_t memory_limit_bytes = 0;
  std::optional<WallTime> certificate_expiry;
  Statistics statistics;
};

// Lines "name:value\r\n" under headings "# Name\r\n".
std::string info_text(const NodeStatus& status);

// In the text format 0.0.4 of Prometheus.
std::string metrics_text(const NodeStatus& status);

}  // namespace piccolo::store
