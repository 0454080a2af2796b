// What members tell the clients of Sentinel and Cluster.

#include <chrono>
#include <string>

#include "catch.hpp"
#include "piccolo/net_sim/faults.hpp"
#include "scripted_client.hpp"
#include "scripted_store.hpp"

namespace piccolo::test {
namespace {

using namespace std::chrono_literals;

constexpr std::uint16_t sentinel_port = 26379;

StoreConfig like_sentinel() {
  StoreConfig config;
  config.sentinel_name = "locks";
  config.sentinel_port = sentinel_port;
  return config;
}

}  // namespace

TEST_CASE("discovery: INFO has the role of the consensus, unless there is a `sentinel_name`") {
  ScriptedStore old(1);
  for (const char* const section : {"default", "all"})
    CHECK_FALSE(old.ask(0, {"INFO", section}).contains("role:master"));
  CHECK(old.ask(0, {"INFO"}).contains("\nrole:leader"));
  CHECK(old.ask(0, {"INFO", "replication"}).contains("\nrole:master"));

  ScriptedStore named(1, like_sentinel());
  const std::string info = named.ask(0, {"INFO"});
  CHECK(info.contains("\nrole:master"));
  CHECK(info.contains("\nraft_role:leader"));
  CHECK_FALSE(info.contains("\nrole:leader"));
}

TEST_CASE("discovery: clients are sent to the announced addresses") {
  ScriptedStore store(3, like_sentinel());
  store.configs[1].store.announce_host = "db.example";
  store.configs[1].store.announce_client_port = 7000;
  store.configs[1].store.announce_sentinel_port = 7001;
  store.configs[2].store.client_host = "0.0.0.0";
  for (const HostId node : {1U, 2U}) store.world.restart(node);
  store.run_for(2s);
  const HostId host = store.world.add_host("app");
  ScriptedClient sentinel(store, host, 0, sentinel_port);
  ScriptedClient client(store, host, 0);
  ScriptedClient events(store, host, 2, sentinel_port);
  REQUIRE(events.ask("PSUBSCRIBE *") == "[psubscribe * 1]");
  const std::string others = sentinel.ask("SENTINEL SENTINELS locks");
  CHECK(others.contains("ip db.example port 7001"));
  CHECK(others.contains("ip 10.0.0.3 port 26379"));
  CHECK(client.ask("SENTINEL SENTINELS locks").contains("ip db.example port 7000"));

  REQUIRE(store.ask(0, {"MEMBER", "LEAD", store.member(1)}) == "OK");
  CHECK(events.next().starts_with("[pmessage * +switch-master "));
  CHECK(sentinel.ask(
            "SENTINEL GET-MASTER-ADDR-BY-NAME locks; SENTINEL GET-MASTER-ADDR-BY-NAME other") ==
        "[db.example 7000]; nil");
  CHECK(client.ask("CLUSTER SLOTS").starts_with("[[0 16383 [db.example 7000 "));
  CHECK(store.ask(0, {"CLUSTER", "NODES"}).contains(" db.example:7000@0 master - "));
  CHECK(client.ask("WAIT 1 0; WAIT 2 10; WAITAOF 1 1 0") == "1; 1; [1 1]");
}

TEST_CASE("discovery: the `sentinel_port` needs no password, and gives away no data") {
  StoreConfig config = like_sentinel();
  config.password = "secret";
  ScriptedStore store(1, config);
  const HostId host = store.world.add_host("app");
  ScriptedClient client(store, host, 0);
  ScriptedClient sentinel(store, host, 0, sentinel_port);
  ScriptedClient spy(store, host, 0, sentinel_port);
  REQUIRE(spy.ask("PSUBSCRIBE *; SUBSCRIBE news") == "[psubscribe * 1]; [subscribe news 2]");
  CHECK(client.ask("SENTINEL MASTERS").starts_with("NOAUTH"));
  REQUIRE(client.ask("AUTH secret; SET key 1; PUBLISH news 1") == "OK; OK; 0");
  CHECK(spy.ask("PING") == "[pong ]");
  CHECK(sentinel.ask("ROLE; SENTINEL GET-MASTER-ADDR-BY-NAME locks") ==
        "[sentinel [locks]]; [10.0.0.1 6379]");
  REQUIRE(sentinel.ask("AUTH secret") == "OK");
  for (const char* const line : {"GET key", "MULTI", "EVAL x 0", "BACKUP", "MEMBER LEAD a:1",
                                 "CONFIG GET *", "PUBLISH a b"}) {
    CHECK(sentinel.ask(line).starts_with("ERR unknown command"));
  }
}

TEST_CASE("discovery: a member that is cut off names no master, and sends all clients away") {
  ScriptedStore store(3, like_sentinel());
  const HostId host = store.world.add_host("app");
  ScriptedClient earlier(store, host, 0);
  ScriptedClient events(store, host, 0, sentinel_port);
  ScriptedClient all(store, host, 1, sentinel_port);
  REQUIRE(earlier.ask("PING") == "PONG");
  REQUIRE(events.ask("SUBSCRIBE +switch-master") == "[subscribe +switch-master 1]");
  REQUIRE(all.ask("PSUBSCRIBE *") == "[psubscribe * 1]");
  {
    const InjectedFault first = store.world.inject(Partition{0, 1});
    const InjectedFault second = store.world.inject(Partition{0, 2});
    store.run_for(3s);
    CHECK(earlier.next() == "closed");
    ScriptedClient script(store, host, 0);
    CHECK(script.ask("ROLE").starts_with("[slave"));
    CHECK(script.ask("SENTINEL GET-MASTER-ADDR-BY-NAME locks") == "nil");
    CHECK(script.ask("SENTINEL MASTER locks").contains("flags s_down,o_down,master"));
    CHECK(script.ask("GET a").starts_with("TRYAGAIN"));
    CHECK(script.next() == "closed");
    ScriptedClient cluster(store, host, 0);
    CHECK(cluster.ask("CLUSTER SLOTS").starts_with("CLUSTERDOWN"));
    CHECK(cluster.ask("GET a").starts_with("MOVED 15495 "));
  }
  CHECK(events.next().starts_with("[message +switch-master "));
  CHECK(all.next().starts_with("[pmessage * +switch-master "));
}

TEST_CASE("discovery: with `cluster_redirects`, only a member that is cut off redirects") {
  StoreConfig config;
  config.cluster_redirects = true;
  ScriptedStore store(3, config);
  const HostId host = store.world.add_host("app");
  const auto moved = [&store](const char* slot, HostId to) {
    return "MOVED " + (slot + (" " + store.world.host_address(to).to_string())) + ":6379";
  };
  CHECK(ScriptedClient(store, host, 1).ask("SET a 1; GET a") == "OK; 1");
  {
    const InjectedFault first = store.world.inject(Partition{1, 0});
    const InjectedFault second = store.world.inject(Partition{1, 2});
    store.run_for(3s);
    ScriptedClient client(store, host, 1);
    CHECK(client.ask("GET a; GET b") == moved("15495", 0) + "; " + moved("3300", 0));
    CHECK(client.ask("EVAL text 1 b") == moved("3300", 2));
    CHECK(client.ask("MULTI; SET a 2; EXEC") == "OK; QUEUED; " + moved("15495", 0));
    CHECK(client.ask("WATCH b; UNWATCH") == moved("3300", 2) + "; OK");
  }
  store.run_for(3s);
  CHECK(ScriptedClient(store, host, 1).ask("GET a") == "1");
}

}  // namespace piccolo::test
