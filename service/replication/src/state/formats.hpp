#pragma once

// What the library stores in the log and in snapshots, encoded with `rpc::Codec`. These bytes fall
// under the promise on stored data, and docs/reference/replication-formats.md describes them. A
// change that an earlier release would misread needs a new `format`. Format 2 appends fields, which
// are left out as long as a group uses format 1.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "piccolo/core/time.hpp"
#include "piccolo/rpc/codec.hpp"

namespace piccolo::replication::detail {

inline constexpr std::uint32_t first_format = 1;

// From format 2 on, a command without a name and with one of these bodies is about its session.
inline constexpr std::string_view settle_body = "settle";    // the command with this number
inline constexpr std::string_view release_body = "release";  // the replies below `first_open`
inline constexpr std::string_view close_body = "close";

struct LoggedCommand {
  std::uint64_t session = 0;  // 0 opens a new session, and the other fields are then unused
  std::uint64_t number = 0;   // within the session, from 1
  // The client no longer waits for any command with a lower number.
  std::uint64_t first_open = 0;
  std::string name;
  std::string body;
  auto fields() { return std::tie(session, number, first_open, name, body); }

  bool is_control() const noexcept {
    return name.empty() && (body == settle_body || body == release_body || body == close_body);
  }
};

// The beginning of an entry. It can be decoded without the rest.
struct EntryStart {
  std::uint32_t format = 0;
  std::uint32_t version = 0;
  auto fields() { return std::tie(format, version); }
};

// The leader puts every setting that decides the effect of an entry into the entry itself.
struct Entry {
  std::uint32_t format = first_format;
  std::uint32_t version = 1;         // that all members know
  std::uint32_t leader_version = 1;  // of the state machine that has checked the commands
  WallTime time;
  Duration session_timeout{};
  std::uint64_t sessions_max = 0;
  bool compares = false;  // the members compute a digest of their state after this entry
  std::vector<LoggedCommand> commands;
  Duration elapsed{};        // since the previous entry, or less
  bool runs_timers = false;  // so that a member without timers stops, instead of diverging
  auto fields_of_format_1() {
    return std::tie(format, version, leader_version, time, session_timeout, sessions_max, compares,
                    commands);
  }
  auto fields() { return std::tuple_cat(fields_of_format_1(), std::tie(elapsed, runs_timers)); }
};

// The first slice of a snapshot. The sessions follow, and then the slices of the state machine.
struct SnapshotHead {
  std::uint32_t format = first_format;
  std::string application;
  std::uint32_t version = 1;         // that the group uses
  std::uint32_t writer_version = 1;  // of the state machine that has written the snapshot
  WallTime time;
  std::uint64_t commands = 0;         // executed so far
  std::uint64_t opened_sessions = 0;  // so far
  // The hash of the replies since the last comparison, and the digest of that comparison. Only a
  // state machine of the writer's version would have computed the same.
  std::optional<std::uint64_t> replies_hash = 0;
  std::optional<std::uint64_t> digest = 0;
  bool is_sliced = false;
  std::uint64_t sessions_bytes = 0;
  Duration elapsed{};
  std::uint64_t index_base = 0;  // how far restores have moved `Context::index`
  std::uint64_t timer_runs = 0;
  std::uint64_t fence_base = 0;  // where the last restore has made the numbers continue
  auto fields_of_format_1() {
    return std::tie(format, application, version, writer_version, time, commands, opened_sessions,
                    replies_hash, digest, is_sliced, sessions_bytes);
  }
  auto fields() {
    return std::tuple_cat(fields_of_format_1(),
                          std::tie(elapsed, index_base, timer_runs, fence_base));
  }

  std::uint64_t last_index() const noexcept { return index_base + commands + timer_runs; }
};

// Appends an entry, a head or a session with the fields that this format has.
template <class T>
void put_in_format(std::string& bytes, const T& value, std::uint32_t format) {
  if (format > first_format) return rpc::detail::put(bytes, value, 0);
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): it only ties the members
  rpc::detail::put(bytes, const_cast<T&>(value).fields_of_format_1(), 0);
}

}  // namespace piccolo::replication::detail
