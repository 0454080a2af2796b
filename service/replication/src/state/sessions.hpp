#pragma once

// Remembers the latest replies to each client, so that a command that is in the log twice is
// executed only once. The sessions are part of the replicated state, so all members must drop the
// same ones. That must not depend on the sizes of replies, which can differ between versions. So
// the leader alone chooses the sessions that exceed its limit on their bytes, and names them in an
// entry.

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "piccolo/core/time.hpp"

namespace piccolo::replication::detail {

struct Session {
  std::uint64_t id = 0;
  WallTime used_at;              // `Context::time` in format 1, and later `Context::elapsed`
  std::uint64_t first_open = 0;  // see `LoggedCommand`
  std::map<std::uint64_t, std::string> replies;  // by number, from `first_open` on
  std::set<std::uint64_t> abandoned = {};        // numbers that must never be executed, likewise
  auto fields_of_format_1() { return std::tie(id, used_at, first_open, replies); }
  auto fields() { return std::tuple_cat(fields_of_format_1(), std::tie(abandoned)); }
};

class Sessions {
 public:
  Sessions() = default;
  Sessions(const Sessions&) = delete;
  Sessions& operator=(const Sessions&) = delete;

  // Returns the id of a new session. `unique` must be different for each call.
  std::uint64_t open(std::uint64_t unique, WallTime now);
  // Marks the session as used. Returns null if it has expired.
  Session* use(std::uint64_t id, WallTime now);
  const std::string& save_reply(Session& session, std::uint64_t number, std::string reply);
  // Forgets what has become of the commands below this number.
  void release(Session& session, std::uint64_t first_open);
  void close(std::uint64_t id);
  // Treats all later uses as if they had been at this time.
  void set_back(WallTime now) noexcept;
  // Drops the sessions that were not used since `oldest`, and all but the `most` recent ones.
  void expire(WallTime oldest, std::uint64_t most);
  std::size_t size() const noexcept { return by_id_.size(); }
  std::uint64_t reply_bytes() const noexcept { return reply_bytes_; }
  // Returns the ids of the sessions that must go because the replies exceed this limit.
  std::vector<std::uint64_t> causes_of_excess(std::uint64_t bytes_max) const;
  // How many of the most recent sessions have at most this many bytes of replies.
  std::size_t count_within(std::uint64_t bytes) const noexcept;

  // The replies are left out, because another version may have encoded them.
  std::uint64_t hash() const noexcept;
  std::string encode(std::uint32_t format) const;
  bool decode(std::string_view bytes);

 private:
  std::list<Session> by_use_;  // the least recently used one is first
  std::map<std::uint64_t, std::list<Session>::iterator> by_id_;
  std::uint64_t reply_bytes_ = 0;
};

}  // namespace piccolo::replication::detail
