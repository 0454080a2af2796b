#pragma once

// The same operations in the protocols of Redis and of etcd. Values have 100 bytes, and reads are
// linearizable. `lock` takes and releases an uncontended lock: with SET NX PX and a script, as
// redis-py does, or with Lock and Unlock under one lease for each connection, as etcd's library
// does.

#include <cstddef>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

namespace piccolo::bench {

inline constexpr std::size_t keys = 100'000;
inline constexpr std::size_t keys_in_fill = 100;  // in one operation

inline void require(bool holds, std::string_view what) {
  if (!holds) throw std::runtime_error(std::string(what));
}

// Of one connection.
class Conversation {
 public:
  Conversation() = default;
  virtual ~Conversation() = default;
  Conversation(const Conversation&) = delete;
  Conversation& operator=(const Conversation&) = delete;

  // `number`: among the operations of all connections.
  virtual void begin(std::size_t number) = 0;
  // Returns whether the operation is complete. Throws if a reply is wrong.
  virtual bool take(std::string_view received) = 0;

  std::string output;
};

// `kind`: "fill", "set", "get" or "lock". For Redis also "limiter:SIZE", "zadd:SIZE" and
// "hset:SIZE", which keep the size of a key from large_requests.py.
std::unique_ptr<Conversation> talk_to_redis(std::string_view kind);
std::unique_ptr<Conversation> talk_to_etcd(std::string_view kind);

}  // namespace piccolo::bench
