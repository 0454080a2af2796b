#pragma once

// Remembers the latest replies to each client, so that a command that is in the log twice is
// executed only once. The sessions are part of the replicated state, so all members must drop the
// same ones. That must not depend on the sizes of replies, which can differ between versions.

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <tuple>

#include "piccolo/core/time.hpp"

namespace piccolo::replication::detail {

struct Session {
  std::uint64_t id = 0;
  WallTime used_at;
  std::uint64_t first_open = 0;                  // see `LoggedCommand`
  std::map<std::uint64_t, std::string> replies;  // by number, from `first_open` on
  auto fields() { return std::tie(id, used_at, first_open, replies); }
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
  // Drops the sessions that were not used since `oldest`, and all but the `most` recent ones.
  void expire(WallTime oldest, std::uint64_t most);
  std::size_t size() const noexcept { return by_id_.size(); }

  // The replies are left out, because another version may have encoded them.
  std::uint64_t hash() const noexcept;
  std::string encode() const;
  bool decode(std::string_view bytes);

 private:
  std::list<Session> by_use_;  // the least recently used one is first
  std::map<std::uint64_t, std::list<Session>::iterator> by_id_;
};

}  // namespace piccolo::replication::detail
