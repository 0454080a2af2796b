// Requests that a client has left at a member must not take effect after a failover.

#include <fmt/format.h>

#include <functional>
#include <list>

#include "catch.hpp"
#include "scripted_client.hpp"

namespace piccolo::test::failover {

using namespace std::chrono_literals;

StoreConfig with_sentinel_name() {
  StoreConfig config;
  config.sentinel_name = "locks";
  return config;
}

TEST_CASE("failover: a member that has stalled drops its input, also that of its backlog") {
  for (const HostId stalled : {0U, 1U}) {
    ScriptedStore store(3);
    const HostId host = store.world.add_host("app");
    ScriptedClient known(store, host, stalled);
    REQUIRE(known.ask("SET lock A") == "OK");
    std::list<ScriptedClient> waiting;
    {
      const InjectedFault pause = store.world.inject(Pause{stalled});
      known.send("DEL lock");
      while (waiting.size() < 20) waiting.emplace_back(store, host, stalled).send("DEL lock");
      store.run_for(10s);
    }
    store.run_for(5s);
    CHECK(store.ask(2, {"GET", "lock"}) == "A");
    CHECK(store.ask(stalled, {"GET", "lock"}) == "A");
    CHECK(known.next() == "closed");
  }
}

TEST_CASE("failover: bytes that a partition has delayed are dropped") {
  ScriptedStore store(3);
  const HostId host = store.world.add_host("app");
  ScriptedClient earlier(store, host, 0);
  REQUIRE(earlier.ask("SET lock A") == "OK");
  InjectedFault first = store.world.inject(Partition{0, 1});
  InjectedFault second = store.world.inject(Partition{0, 2});
  std::optional<ScriptedClient> meanwhile;
  for (ScriptedClient* client : {&earlier, static_cast<ScriptedClient*>(nullptr)}) {
    if (client == nullptr) {
      client = &meanwhile.emplace(store, host, 0);
      REQUIRE(client->ask("PING") == "PONG");
    }
    const InjectedFault held = store.world.inject(Hold{host, 0});
    client->send("DEL lock");
    store.run_for(5s);
    if (!meanwhile) continue;
    first.heal();
    second.heal();
    store.run_for(10s);
  }
  store.run_for(30s);
  CHECK(store.ask(0, {"GET", "lock"}) == "A");
}

TEST_CASE("failover: a handover closes no connection") {
  ScriptedStore store(3);
  const HostId host = store.world.add_host("app");
  std::list<ScriptedClient> clients;
  for (HostId node = 0; node < 3; ++node)
    REQUIRE(clients.emplace_back(store, host, node).ask("PING") == "PONG");
  for (const HostId next : {1U, 2U}) {
    REQUIRE(store.ask(next - 1, {"MEMBER", "LEAD", store.member(next)}) == "OK");
    store.run_for(3s);
    REQUIRE(store.logs[next].contains("This node is the leader"));
    for (ScriptedClient& each : clients) CHECK(each.ask("SET a 1") == "OK");
  }
  CHECK(store.probes["contact lost"] == 0);
}

// Releases the lock on a follower that is cut off, and takes it again when that has given up.
std::string holder_after_cut(const StoreConfig& config, Duration cut,
                             const std::function<void(World&)>& meanwhile) {
  ScriptedStore store(3, config);
  const HostId host = store.world.add_host("app");
  ScriptedClient first(store, host, 1);
  ScriptedClient second(store, host, 0);
  REQUIRE(first.ask("SET lock A") == "OK");
  REQUIRE(second.ask("PING") == "PONG");
  for (const HostId other : {0U, 2U}) {
    store.world.inject(Hold{1, other}).heal_at(store.world.now() + cut);
    store.world.inject(Hold{other, 1}).heal_at(store.world.now() + cut);
  }
  first.send("DEL lock");
  store.run_for(50ms);
  meanwhile(store.world);
  first.next();
  REQUIRE(second.ask("DEL lock; SET lock A NX").ends_with("OK"));
  store.run_for(10s);
  return store.ask(0, {"GET", "lock"});
}

TEST_CASE("failover: a forwarded write never follows the next ones of its client") {
  StoreConfig impatient;
  impatient.request_timeout = 600ms;
  for (Duration cut = 200ms; cut < 2500ms; cut += 200ms) {
    CAPTURE(cut / 1ms);
    CHECK(holder_after_cut(with_sentinel_name(), cut, [](World&) {}) == "A");
    CHECK(holder_after_cut(impatient, cut, [](World&) {}) == "A");
    CHECK(holder_after_cut({}, cut, [](World& world) { world.stop(1); }) == "A");
  }
}

TEST_CASE("failover: the deadline of a forwarded write passes while its leader is suspended") {
  const auto suspend = [](World& world) {
    for (const HostId host : {0U, 2U}) world.inject(Suspend{host}).heal_at(world.now() + 1500ms);
  };
  for (Duration cut = 1600ms; cut < 2500ms; cut += 100ms) {
    CAPTURE(cut / 1ms);
    CHECK(holder_after_cut({}, cut, suspend) == "A");
  }
}

TEST_CASE("failover: a write that is delayed beyond its deadline is sent again") {
  ScriptedStore store(3);
  ScriptedClient client(store, store.world.add_host("app"), 1);
  REQUIRE(client.ask("INCR n") == "1");
  store.world.inject(Hold{1, 0}).heal_at(store.world.now() + 600ms);
  CHECK(client.ask("INCR n") == "2");
  CHECK(store.ask(0, {"GET", "n"}) == "2");
  CHECK(store.probes["late write refused"] > 0);
}

TEST_CASE("failover: a subscriber stays connected, unless it writes at once") {
  ScriptedStore store(3);
  const HostId host = store.world.add_host("app");
  ScriptedClient reader(store, host, 1);
  ScriptedClient writer(store, host, 1);
  for (ScriptedClient* each : {&reader, &writer})
    REQUIRE(each->ask("SET lock A; SUBSCRIBE news") == "OK; [subscribe news 1]");
  store.world.terminate(0);
  store.run_for(3s);
  writer.send("UNSUBSCRIBE; DEL lock");
  writer.rest();
  store.integer(2, {"PUBLISH", "news", "text"});
  CHECK(reader.next() == "[message news text]");
  store.run_for(10s);
  CHECK(reader.ask("UNSUBSCRIBE; GETDEL lock") == "[unsubscribe news 0]; A");
}

}  // namespace piccolo::test::failover
