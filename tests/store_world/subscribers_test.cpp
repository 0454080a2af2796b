// A subscriber gets every message in order, or an error and the end of its connection.

#include <fmt/format.h>

#include <string>

#include "catch.hpp"
#include "scripted_client.hpp"

namespace piccolo::test {
namespace {

using namespace std::chrono_literals;

// Without a reply that it has not asked for.
void check_disconnected(ScriptedStore& store, HostId node, ScriptedClient& subscriber,
                        const std::string& why) {
  for (const std::string& reply : subscriber.rest()) CHECK(reply.contains("message "));
  CHECK(subscriber.next() == "closed");
  CHECK(store.logs[node].contains(why));
}

}  // namespace

TEST_CASE("subscribers: changes and messages arrive in order, through a failover") {
  ScriptedStore store(3);
  const HostId host = store.world.add_host("app");
  ScriptedClient subscriber(store, host, 1);
  ScriptedClient client(store, host, 1);
  REQUIRE(store.pipeline(0, 1, {"PUBLISH", "news", "early"}));
  CHECK(subscriber.ask("SUBSCRIBE news; PSUBSCRIBE __keyspace@0__:l*") ==
        "[subscribe news 1]; [psubscribe __keyspace@0__:l* 2]");
  CHECK(client.ask("PUBLISH news one; SET other 1; SET lock 1") == "1; OK; OK");
  store.world.kill(0);
  store.run_for(10s);
  ScriptedClient again(store, host, 1);
  CHECK(again.ask("MULTI; PEXPIRE lock 5; PUBLISH news two; EXEC").ends_with("[1 1]"));
  const std::string lock = "[pmessage __keyspace@0__:l* __keyspace@0__:lock ";
  CHECK(subscriber.next(5) == "[message news one]; " + lock + "set]; " + lock +
                                  "expire]; [message news two]; " + lock + "expired]");
  REQUIRE(store.pipeline(2, 1, {"PUBLISH", "news", "last"}));
  subscriber.send("UNSUBSCRIBE");
  CHECK(subscriber.next(2) == "[message news last]; [unsubscribe news 1]");
}

TEST_CASE("subscribers: those that could miss a change are disconnected") {
  StoreConfig config;
  config.log_bytes = 1000;
  config.request_timeout = GENERATE(2s, 50s);
  ScriptedStore store(3, config);
  const HostId host = store.world.add_host("app");
  ScriptedClient subscriber(store, host, 2);
  REQUIRE(subscriber.ask("PSUBSCRIBE __key*") == "[psubscribe __key* 1]");
  if (config.request_timeout == 50s) {
    {
      const InjectedFault first = store.world.inject(Partition{0, 2});
      const InjectedFault second = store.world.inject(Partition{1, 2});
      for (int count = 0; count < 20; ++count) {
        REQUIRE(store.ask(0, {"SET", "a", std::string(1 << 20, 'v')}) == "OK");
      }
    }
    return check_disconnected(store, 2, subscriber, "loading a snapshot");
  }
  SECTION("without a leader") {
    store.world.kill(0);
    store.world.kill(1);
    const TimePoint begin = store.world.now();
    check_disconnected(store, 2, subscriber, "has not kept up with a leader");
    CHECK(store.world.now() - begin < 4s);
    CHECK(ScriptedClient(store, host, 2).ask("SUBSCRIBE a") == "closed");
  }
  SECTION("on a member that hears its leader, but cannot store entries") {
    const InjectedFault full = store.world.inject(FullDisk{2});
    for (int count = 0; count < 3; ++count) {
      REQUIRE(store.ask(0, {"SET", "a", std::string(100'000, 'v')}) == "OK");
      store.run_for(200ms);
    }
    check_disconnected(store, 2, subscriber, "has not kept up with a leader");
  }
  SECTION("on a removed member") {
    REQUIRE(store.ask(0, {"MEMBER", "REMOVE", store.member(2)}) == "OK");
    check_disconnected(store, 2, subscriber, "has not kept up with a leader");
  }
  SECTION("by FLUSHALL, unless they only listen to other channels") {
    ScriptedClient other(store, host, 2);
    REQUIRE(other.ask("PSUBSCRIBE news*") == "[psubscribe news* 1]");
    REQUIRE(store.ask(0, {"FLUSHALL"}) == "OK");
    check_disconnected(store, 2, subscriber, "FLUSHALL");
    CHECK(other.ask("PING") == "[pong ]");
  }
}

TEST_CASE("subscribers: one that does not read gets the first messages, and is then disconnected") {
  ScriptedStore store(1);
  ScriptedClient subscriber(store, store.world.add_host("app"), 0);
  REQUIRE(subscriber.ask("SUBSCRIBE news") == "[subscribe news 1]");
  subscriber.reads = false;
  REQUIRE(store.pipeline(0, 48, {"PUBLISH", "news", std::string(1 << 20, 'v')}));
  subscriber.reads = true;
  CHECK(subscriber.next() == "[message news v*1048576]");
  check_disconnected(store, 0, subscriber, "more than 32 MiB of messages");
}

TEST_CASE("subscribers: many patterns are matched at the pace of their subscriber") {
  ScriptedStore store(1);
  const HostId host = store.world.add_host("app");
  ScriptedClient subscriber(store, host, 0);
  ScriptedClient client(store, host, 0);
  std::string patterns = "PSUBSCRIBE";
  for (int number = 0; number < 2000; ++number) patterns += fmt::format(" *:key{}", number);
  subscriber.send(patterns);
  REQUIRE(subscriber.next(2000).ends_with("[psubscribe *:key1999 2000]"));
  REQUIRE(client.ask("PING") == "PONG");
  for (int count = 0; count < 5; ++count) client.ask("PING");
  const TimePoint begin = store.world.now();
  REQUIRE(store.pipeline(0, 40, {"SET", "other", "1"}));
  REQUIRE(client.ask("SET key7 1") == "OK");
  const Duration for_writes = store.world.now() - begin;
  CHECK(subscriber.next() == "[pmessage *:key7 __keyspace@0__:key7 set]");
  CHECK(store.world.now() - begin > 2 * for_writes);

  for (int number = 0; number < 15'000; ++number) patterns += fmt::format(" {}", number);
  CHECK(subscriber.ask(patterns) == "ERR a connection has at most 16384 subscriptions");
}

}  // namespace piccolo::test
