#pragma once

// What the handler of a command gets (`Command::run`). In a request from the log, every member runs
// the handler, so changes must not depend on `replies`, which may be limited or in either protocol.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "keyspace/content.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

class Executor;

enum class Origin : std::uint8_t { client, transaction, script, read_only_script, effects };

inline constexpr const char* out_of_quota =
    "OOM command not allowed when used memory > 'maxmemory'. The data has reached the store's "
    "quota: delete keys, or raise the quota.";

class Call {
 public:
  Executor& executor;
  Content& content;
  const RequestParser& request;
  Reply& replies;
  Origin origin;
  std::size_t replies_end;  // the size of `replies` at which reads fail

  // Checks and executes one request as a part of this one, and appends one reply to `to`.
  // `transaction`: `to` is `replies`, and has its limit. Scripts: `to` is another one, and gets the
  // same reply on every member.
  void execute(std::string_view nested, Reply& to, Origin from) const;

  // Whether commands that can grow are refused. A transaction or script that began below the quota
  // may exceed it by four times the largest request, so that it is not cut in half. Logged effects
  // are never refused.
  bool is_full() const noexcept;

  // In a write, the times of the last header. In a read, the leader's present times.
  std::int64_t present_ms() const noexcept;
  std::int64_t wall_ms() const noexcept;
  // In a write, the same sequence on every member.
  std::uint64_t random() const noexcept;

  // Replies with the value or null, or with an error if the replies are too long.
  void reply_read(std::optional<std::string_view> value) const;
  // The same for a command that changes the key, with a much higher limit.
  void reply_changed(std::optional<std::string_view> value) const;
  // The two halves of `reply_changed`, for a command that stops when its replies are too long. In a
  // write, each value counts towards the work of the entry, whether or not this member replies.
  void count_reply(std::optional<std::string_view> value) const noexcept;
  // The same for an item of a list, from data version 4 on.
  void count_listed(std::size_t bytes) const noexcept;
  void reply_uncounted(std::optional<std::string_view> value) const;
  // If the replies are too long, replaces those from the size `begin` on with an error.
  bool refuse_long_reply(std::size_t begin) const;
  // Leaves the request to its connection, if that can execute it in parts. Then do not reply.
  bool put_off() const noexcept;
  // Replies with an error for a limit that Redis does not have. No script expects it, so from data
  // version 3 on it undoes the script, and from version 4 on the transaction.
  void refuse(std::string_view error) const;

  // Whether the key is missing (null) or has this type. Returns false after it has replied.
  bool check_type(const Entry* entry, ValueType type = ValueType::string) const;

  // Parses an argument. Returns false after it has replied with an error.
  bool integer_at(std::size_t index, std::int64_t& number) const;

 private:
  void refuse_reply() const;
};

}  // namespace piccolo::store
