// What the store adds to hashes and sorted sets. differential_test.py compares them with Redis.

#include <string>

#include "catch.hpp"
#include "current_keyspace.hpp"

namespace collections_test {

using piccolo::test::CurrentKeyspace;

TEST_CASE("a hash or sorted set beyond its limit is refused, and stays as it was") {
  CurrentKeyspace store;
  // With one byte for the size of the name, and three for that of the value.
  const std::string value((1 << 20) - 5, 'v');
  REQUIRE(store.ask({"HSET", "h", "f", value}) == ":1\r\n");
  REQUIRE(store.ask({"ZADD", "z", "1", value.substr(7)}) == ":1\r\n");
  const std::uint64_t digest = store.data.digest();
  CHECK(store.ask({"HSET", "h", "f", value + "v"}) == "-ERR a hash has at most 1 MiB\r\n");
  CHECK(store.ask({"HINCRBY", "h", "", "1"}) == "-ERR a hash has at most 1 MiB\r\n");
  CHECK(store.ask({"HSET", "new", "f", value + value}) == "-ERR a hash has at most 1 MiB\r\n");
  CHECK(store.ask({"ZADD", "z", "1", ""}) == "-ERR a sorted set has at most 1 MiB\r\n");
  CHECK(store.data.digest() == digest);
}

TEST_CASE("the number of elements is limited, also in a union") {
  CurrentKeyspace store;
  for (int first = 0; first < 32'768; first += 2048) {
    REQUIRE(store.ask({"EVAL",
                       "local t = {} for i = 1, 4096 do t[i] = ARGV[1] + math.ceil(i / 2) end "
                       "return redis.call('zadd', 'z', unpack(t))",
                       "0", std::to_string(first)}) == ":2048\r\n");
  }
  const std::string refusal = "-ERR a sorted set has at most 32768 elements\r\n";
  CHECK(store.ask({"ZADD", "z", "0", "more"}) == refusal);
  store.ask({"ZADD", "other", "0", "more"});
  CHECK(store.ask({"ZUNIONSTORE", "union", "3", "z", "other", "z"}) == refusal);
  CHECK(store.ask({"ZUNIONSTORE", "union", "2", "z", "z"}) == ":32768\r\n");
}

TEST_CASE("hashes and sorted sets keep their type, deadline and fencing number in a snapshot") {
  CurrentKeyspace store(1);
  store.ask({"HSET", "h", "b", "1", "a", "2"});
  store.ask({"ZADD", "z", "2", "x", "-inf", "y"});
  store.ask({"PEXPIRE", "z", "500"});
  CurrentKeyspace copy(2);
  copy.data.clear();
  store.data.begin_snapshot();
  for (std::string slice; store.data.next_slice(slice); slice.clear())
    REQUIRE(copy.data.restore(slice));
  CHECK(copy.data.digest() == store.data.digest());
  CHECK(copy.ask({"HKEYS", "h"}) == "*2\r\n$1\r\nb\r\n$1\r\na\r\n");
  CHECK(copy.ask({"ZSCORE", "z", "y"}) == "$4\r\n-inf\r\n");
  CHECK(copy.ask({"PTTL", "z"}) == ":500\r\n");
  CHECK(copy.ask({"FENCE", "z"}) == ":4\r\n");
}

TEST_CASE("at the quota, a lock can be renewed, but nothing can grow") {
  CurrentKeyspace store;
  store.ask({"SET", "lock", "me", "PX", "100"});
  store.ask({"SET", "plain", "me"});
  store.ask({"HSET", "reentrant", "me", "1"});
  store.ask({"ZADD", "semaphore", "1", "me"});
  for (const char* const key : {"reentrant", "semaphore"}) store.ask({"PEXPIRE", key, "100"});
  store.data.apply({.quota_bytes = 1});
  const std::uint64_t used = store.data.used_bytes();
  CHECK(store.ask({"SET", "lock", "me", "IFEQ", "me", "PX", "200"}) == "+OK\r\n");
  CHECK(store.eval("return redis.call('psetex', 'lock', 300, 'me')") == "+OK\r\n");
  CHECK(store.ask({"HINCRBY", "reentrant", "me", "1"}) == ":2\r\n");
  CHECK(store.ask({"ZADD", "semaphore", "CH", "2", "me"}) == ":1\r\n");
  CHECK(store.ask({"SET", "lock", "you"}).starts_with("-OOM"));
  CHECK(store.ask({"SET", "plain", "me", "PX", "200"}).starts_with("-OOM"));
  CHECK(store.ask({"HINCRBY", "reentrant", "me", "10"}).starts_with("-OOM"));
  CHECK(store.ask({"ZADD", "semaphore", "2", "you"}).starts_with("-OOM"));
  CHECK(store.data.used_bytes() <= used + 200);  // the script is cached
}

}  // namespace collections_test
