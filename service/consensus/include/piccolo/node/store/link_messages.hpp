#pragma once

// What members of the store say to each other, besides `raft::Message`.

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/node/raft/entry.hpp"
#include "piccolo/node/store/contention.hpp"

namespace piccolo::store {

// Versions of the protocol that a member speaks. Members talk to each other if they have one in
// common. So all can be upgraded one after the other, while the store works.
//   2: `Hello` has `instance`, `configured_at` and `members`.
//   3: `Hello` has `data_version`, `health` and `address`. Older members know data version 1.
//   4: `MemberHealth` has `contention`, and `ForwardResult` has `work`.
//   5: `Hello` has `announced` and `request_bytes`, and `MemberHealth` has `is_behind`.
//   6: The replies to writes can end with marks for those that were put off.
//   7: Each hello has the sender's clock, and `ForwardedRequest` has `deadline`.
//   8: The same messages as in 7. These members know data version 6.
//   9: Each hello has the sender's wall clock. `Hello` has `format`, `held_version`, `hosts` and
//      `first_host`, and `MemberHealth` has `used_format`, `is_copy` and `founding_hosts`.
struct ProtocolVersions {
  std::uint16_t oldest = 1;
  std::uint16_t newest = 9;

  bool overlap(const ProtocolVersions& other) const noexcept {
    return oldest <= other.newest && other.oldest <= newest;
  }
  bool operator==(const ProtocolVersions&) const = default;
};

// The state of a member's data and disk.
struct MemberHealth {
  MemberHealth() = default;
  // The data version that its store uses. It refuses servers that do not know this one.
  std::uint32_t used_version = 1;
  std::uint64_t quota_bytes = 0;  // its own limit on the data; 0: none
  bool can_write = true;          // its log has space
  raft::Term leads = 0;           // the term, while it is the leader
  // `Keyspace::digest` after this entry. Index 0: unknown.
  raft::Position applied;
  std::uint64_t digest = 0;
  // The members whose data was the same as its own when they were last compared.
  std::vector<raft::ServerId> same_data;
  bool is_outvoted = false;                  // a majority has other data, so it must not lead
  Contention contention = Contention::none;  // among its own clients
  bool is_behind =
      false;  // it is loading its data, or applying entries that were committed long ago
  std::uint32_t used_format = 1;  // like `used_version`, for `Hello::format`
  // Its data came from another member's snapshot, and has not been confirmed since.
  bool is_copy = false;
  std::uint64_t founding_hosts = 0;  // so many empty hosts would make it create a group; 0: never
  bool operator==(const MemberHealth&) const = default;
};

// A member introduces itself with this when a connection begins, and repeats it while the
// connection lasts.
struct Hello {
  Hello() = default;
  std::uint64_t cluster = 0;   // 0: it does not belong to one yet
  raft::ServerId server = 0;   // never 0
  bool fresh = true;           // it has no log, and no damaged one
  std::string client_address;  // "10.0.0.1:6379", at most 300 bytes
  // Drawn when the server starts. Two servers with the same id and different instances have copies
  // of the same files. 0: unknown.
  std::uint64_t instance = 0;
  // The latest configuration that it knows to be committed, and where that is in the log. So a
  // server learns that it was removed. 0 and empty: unknown.
  raft::Index configured_at = 0;
  std::vector<raft::ServerId> members;
  std::uint32_t data_version = 1;  // the newest that it knows
  MemberHealth health;
  // Where the other members can reach it. So they follow it when it moves, and notice a name that
  // leads to the wrong machine. Empty: unknown.
  std::string address;
  // Where discovery sends clients.
  struct Announced {
    std::string host;                 // empty: that of `client_address`
    std::uint16_t client_port = 0;    // 0: likewise
    std::uint16_t sentinel_port = 0;  // 0: none

    bool operator==(const Announced&) const = default;
  };
  Announced announced;
  std::uint64_t request_bytes = 0;  // the largest request that it has the memory for; 0: unknown
  std::uint32_t format = 1;         // the newest format of the replication library that it knows
  // Unless it is 0, this member holds the group at its present versions. Members before protocol 9
  // are told that it only knows this data version.
  std::uint32_t held_version = 0;
  // Hashes of the set of addresses that it was started with, and of the first of them. 0: unknown.
  std::uint64_t hosts = 0;
  std::uint64_t first_host = 0;
  bool operator==(const Hello&) const = default;
};

// A part of the content of a snapshot.
struct SnapshotSlice {
  SnapshotSlice() = default;
  raft::Position last_included;  // identifies the snapshot
  std::uint64_t offset = 0;      // of `data` in the content
  std::string data;
  bool operator==(const SnapshotSlice&) const = default;
};

// Commands of clients, for the leader.
struct ForwardedRequest {
  ForwardedRequest() = default;
  bool writes = false;  // whether a command may change data
  std::uint8_t resp_version = 2;
  std::uint32_t count = 0;  // of commands in `requests`
  std::string requests;     // RESP
  // Of writes. Once `Links::now` of the receiver is later, they must not get a place in the log.
  std::chrono::nanoseconds deadline = std::chrono::nanoseconds::max();  // since its epoch
  bool operator==(const ForwardedRequest&) const = default;
};

// What became of a forwarded request.
struct ForwardResult {
  enum class Outcome : std::uint8_t {
    answered = 0,
    not_executed = 1,  // certain: it never left this process, or the other member refused it
    unknown = 2,       // it was sent, but no answer came: it may be executed, now or later
  };

  ForwardResult() = default;
  explicit ForwardResult(Outcome what, std::string text = {}) noexcept
      : outcome(what), replies(std::move(text)) {}
  Outcome outcome = Outcome::unknown;
  std::string replies;     // RESP; only if answered
  std::uint64_t work = 0;  // `Reply::work`; 0 if either member is older than version 4
  // Of `Links::forward_writes`, if unknown: the time here by which their deadline has passed.
  std::chrono::nanoseconds open_until{0};  // since the epoch of `Clock::now`
};

}  // namespace piccolo::store
