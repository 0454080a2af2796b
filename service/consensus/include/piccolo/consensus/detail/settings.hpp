#pragma once

// What the store or the replication library tells the consensus code about one member.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/consensus/detail/names.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo::consensus {

// A log begins with this data version. The version says which entries the log may contain, and it
// rises when all members know a newer one.
inline constexpr std::uint32_t first_version = 1;

// How log lines name the service, and the options and commands of its operator.
struct Terms {
  std::string_view service = "store";
  std::string_view program = "Piccolo";
  std::string_view hosts = "`hosts`";
  std::string_view own_address = "`bind_host` or `bind_port`";
  std::string_view add_command = "`piccolo member add`";
  std::string_view restore_command = "`piccolo restore`";
  std::string_view directory = "the `directory` in a member's configuration";
  std::string_view changes = "writes";
};

struct Settings {
  std::string application;  // empty for the store
  Terms terms;

  HostPort self;                // where it listens for the other members
  std::vector<HostPort> hosts;  // the members of a new group
  std::string client_address;
  Hello::Announced announced;

  Duration heartbeat{};
  Duration leader_timeout{};
  std::uint64_t log_bytes = 0;  // see `StoreConfig`
  std::uint64_t quota_bytes = 0;
  std::size_t request_bytes = 0;

  std::uint32_t version = first_version;  // the newest data version that this member knows
  // The same for the replication library's own format. The store has only format 1.
  std::uint32_t format = first_version;
  // While any member has this set, the data version and the format of an existing group stay.
  bool holds_versions = false;
  // Older members cannot tell a founder whether they are still empty.
  std::uint32_t first_version_to_confirm_founding = first_version;
  // If this is false, digests are only compared between members with the same `version`.
  bool digests_are_portable = false;
};

}  // namespace piccolo::consensus
