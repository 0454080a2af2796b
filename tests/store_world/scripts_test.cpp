// Scripts in a replicated store.

#include <chrono>
#include <string>

#include "catch.hpp"
#include "piccolo/net_sim/faults.hpp"
#include "scripted_client.hpp"
#include "scripted_store.hpp"

namespace piccolo::test {

using namespace std::chrono_literals;

TEST_CASE("scripts: those that change nothing add nothing to the log, and need a majority") {
  ScriptedStore store(3);
  const char* const attempt =
      "return redis.call('set', 'lock', 'yours', 'nx') or redis.call('get', 'lock')";
  REQUIRE(store.ask(0, {"SET", "lock", "mine"}) == "OK");
  REQUIRE(store.ask(0, {"EVAL", attempt, "0"}) == "mine");
  const std::uint64_t last_index = store.info_number(0, "last_index");
  for (HostId node = 0; node < 3; ++node) CHECK(store.ask(node, {"EVAL", attempt, "0"}) == "mine");
  CHECK(store.info_number(0, "last_index") == last_index);

  const InjectedFault first = store.world.inject(Partition{0, 1});
  const InjectedFault second = store.world.inject(Partition{0, 2});
  CHECK_FALSE(store.pipeline(0, 1, {"EVAL", attempt, "0"}));  // it steps down, and closes it
  store.run_for(std::chrono::seconds(1));
  CHECK(store.ask(0, {"EVAL", attempt, "0"}).starts_with("TRYAGAIN"));
}

TEST_CASE("scripts: only the leader runs one, and no restart runs it again") {
  ScriptedStore store(3);
  REQUIRE(store.integer(
              1, {"EVAL", "redis.log(redis.LOG_WARNING, 'ran\\n') return redis.call('incr', 'n')",
                  "0"}) == 1);
  for (HostId node = 0; node < 3; ++node) store.world.restart(node);
  store.run_for(3s);
  CHECK(store.ask(2, {"GET", "n"}) == "1");
  const std::string logs = store.logs[0] + store.logs[1] + store.logs[2];
  CHECK(store.logs[0].contains("warn: A script says: ran\\n\n"));
  CHECK(logs.find("A script says") == logs.rfind("A script says"));
}

TEST_CASE("scripts: a long one pauses for other tasks, and an endless one has no effect") {
  ScriptedStore store(3);
  const std::string reply =
      store.ask(1, {"EVAL", "redis.call('set', 'a', 1) while true do end", "0"});
  CHECK(reply.starts_with(
      "ERR the script exceeded the limit of 20000000 steps. It has had no effect."));
  CHECK(store.probes["script paused"] > 0);
  CHECK(store.integer(2, {"EXISTS", "a"}) == 0);
}

TEST_CASE("scripts: all members use the request size of the one with the least memory") {
  ScriptedStore store(3);
  store.configs[2].store.request_bytes = 1 << 20;
  store.world.restart(2);
  store.run_for(2s);
  CHECK(store.ask(0, {"SET", "a", std::string(2 << 20, 'v')})
            .starts_with("OOM A member has only the memory for requests of 1048576 bytes"));
  CHECK(store.ask(1, {"SETRANGE", "a", "2000000", "x"}) ==
        "ERR string exceeds maximum allowed size (1 MiB)");
  CHECK(store.ask(0, {"EVAL", "redis.call('set', 'a', ('x'):rep(2e6))", "0"})
            .contains("limit of 1 MiB of writes"));
  CHECK(store.ask(0, {"SET", "a", std::string(1'000'000, 'v')}) == "OK");
}

}  // namespace piccolo::test
