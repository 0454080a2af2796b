// Requests that a client has left at a member must not take effect after a failover.

#include <fmt/format.h>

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
    ScriptedStore store(3, with_sentinel_name());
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
  ScriptedStore store(3, with_sentinel_name());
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
  ScriptedStore store(3, with_sentinel_name());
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

}  // namespace piccolo::test::failover
