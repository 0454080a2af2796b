#pragma once

// From data version 2 on, an entry of the log begins with one request that the leader has added:
//
//   _ENTRY VERSION ELAPSED_MS WALL_MS QUOTA_BYTES REQUEST_BYTES ENTRY_WORK TRANSACTION_WORK
//
// Version 3 ends with REQUEST_BYTES, and version 2 before it.
//
// The requests of clients follow. A header without them is a tick: it only moves the time.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "piccolo/core/result.hpp"

namespace piccolo::store {

// The data version says which commands the log and which records a snapshot may contain.
inline constexpr std::uint32_t first_data_version = 1;
inline constexpr std::uint32_t newest_data_version = 6;

// No number is negative.
struct EntryHeader {
  std::uint32_t version = newest_data_version;
  // The leader's monotonic time since its previous header or its election. The sum is the store
  // time, in which keys expire.
  std::int64_t elapsed_ms = 0;
  std::int64_t wall_ms = 0;       // the leader's wall clock, since 1970
  std::uint64_t quota_bytes = 0;  // 0: no quota
  // The largest request that all members have the memory for. It limits what the requests of the
  // entry can make of a value, and how far a transaction can exceed the quota.
  std::uint64_t request_bytes = std::uint64_t{16} << 20U;
  // In units of `Keyspace::work`. After the first, the remaining writes of the entry are not
  // executed, and are sent again. After the second, a transaction is undone.
  std::uint64_t entry_work = std::uint64_t{512} << 20U;
  std::uint64_t transaction_work = std::uint64_t{512} << 20U;

  bool operator==(const EntryHeader&) const = default;
};

// Numbers out of range become the nearest valid ones.
void append_entry_header(std::string& to, const EntryHeader& header);

// Returns the length of the header at the start of `entry`, or 0 if it has none. Fails with
// `unknown_version` if the version is newer than this build, and with `damaged_data`.
Result<std::size_t> parse_entry_header(std::string_view entry, EntryHeader& into);

}  // namespace piccolo::store
