// MULTI and WATCH on a store with several members.

#include <list>
#include <string>

#include "catch.hpp"
#include "scripted_client.hpp"

namespace piccolo::test {

using namespace std::chrono_literals;

TEST_CASE("transactions: a watched key guards EXEC on every member") {
  const HostId node = GENERATE(0U, 1U);
  ScriptedStore store(3);
  const HostId host = store.world.add_host("app");
  ScriptedClient client(store, host, node);
  ScriptedClient other(store, host, 2);
  CHECK(client.ask("WATCH a; MULTI; INCR a; PING; INCR a; SET a 1 NX XX; EXEC") ==
        "OK; OK; QUEUED; QUEUED; QUEUED; QUEUED; [1 PONG 2 ERR syntax error]");
  for (const char* const change : {"SET a 2", "DEL a", "SET a 1; DEL a", "SET a 1", "FLUSHALL"}) {
    CAPTURE(change);
    CHECK(client.ask("WATCH a") == "OK");
    other.ask(change);
    CHECK(client.ask("MULTI; SET b 1; EXEC; GET b") == "OK; QUEUED; nil; nil");
  }
  CHECK(client.ask("SET a 1 PX 500; WATCH a") == "OK; OK");
  store.run_for(1s);
  CHECK(client.ask("MULTI; GET b; EXEC") == "OK; QUEUED; nil");
}

TEST_CASE("transactions: a watch outlasts a leader that hands over") {
  const bool changes = GENERATE(false, true);
  ScriptedStore store(3);
  ScriptedClient client(store, store.world.add_host("app"), 1);
  REQUIRE(client.ask("SET a 1; WATCH a") == "OK; OK");
  store.world.stop(0);
  store.run_for(3s);
  if (changes) REQUIRE(store.ask(2, {"SET", "a", "1"}) == "OK");
  CHECK(client.ask("MULTI; INCR a; EXEC") == (changes ? "OK; QUEUED; nil" : "OK; QUEUED; [2]"));
}

TEST_CASE("transactions: EXEC does not run unguarded after a WATCH without an answer") {
  StoreConfig config;
  config.request_timeout = 200ms;  // it ends before the member gives up on its leader
  ScriptedStore store(2, config);
  ScriptedClient client(store, store.world.add_host("app"), 1);
  {
    const InjectedFault apart = store.world.inject(Hold{1, 0});
    CHECK(client.ask("WATCH a").starts_with("TRYAGAIN"));
  }
  store.run_for(10s);
  CHECK(client.ask("MULTI; SET a 1; EXEC; GET a") == "OK; QUEUED; nil; nil");
  CHECK(client.ask("MULTI; SET a 1; EXEC") == "OK; QUEUED; [OK]");
}

TEST_CASE("transactions: nothing is executed while the data version is 1") {
  ScriptedStore store(2, StoreConfig(), store::ProtocolVersions{1, 2});
  store.world.kill(1);
  store.versions[1] = store::ProtocolVersions();
  store.world.start(1);
  store.run_for(5s);
  ScriptedClient client(store, store.world.add_host("app"), 1);
  CHECK(client.ask("MULTI; SET a 1; EXEC").contains("QUEUED; ERR this command needs data version"));
  CHECK(client.ask("SUBSCRIBE a").contains("needs data version"));
  CHECK(client.ask("GET a") == "nil");
  REQUIRE(store.ask(1, {"SET", "a", std::string(100'000, 'v')}) == "OK");
  CHECK(client.ask("GET a") == "v*100000");
}

TEST_CASE("transactions: one with too much work has no effect on any member") {
  ScriptedStore store(2);
  ScriptedClient client(store, store.world.add_host("app"), 0);
  REQUIRE(store.ask(0, {"SET", "a", std::string(1 << 20, 'v')}) == "OK");
  client.send("MULTI; MGET a a a a a a a a a a");
  for (int count = 0; count < 1100; ++count) client.send("COPY a b REPLACE; INCR count");
  client.send("EXEC");
  CHECK(client.next(2203).ends_with("too long. Divide it."));
  CHECK(client.ask("GET count") == "nil");
  REQUIRE(store.ask(0, {"MEMBER", "LEAD", store.member(1)}) == "OK");
  store.run_for(1s);
  REQUIRE(store.ask(1, {"INFO"}).contains("role:leader"));
  CHECK(client.ask("GET count") == "nil");
}

TEST_CASE("transactions: the most copies that 0.3.0 made are made") {
  ScriptedStore store(2);
  ScriptedClient client(store, store.world.add_host("app"), 1);
  REQUIRE(store.ask(0, {"SET", "a", std::string(1 << 20, 'v')}) == "OK");
  client.send("MULTI");
  for (int count = 0; count < 256; ++count) client.send("COPY a b REPLACE; INCR count");
  client.send("EXEC");
  CHECK(client.next(514).ends_with("1 256]"));
}

TEST_CASE("costly writes wait and keep their order, while other clients are served") {
  ScriptedStore store(2);
  const HostId app = store.world.add_host("app");
  REQUIRE(store.ask(0, {"SET", "a", std::string(1 << 20, 'v')}) == "OK");
  for (const HostId node : {0U, 1U}) {
    ScriptedClient heavy(store, app, node);
    ScriptedClient light(store, app, 0);
    REQUIRE(light.ask("SET count 0") == "OK");
    for (int count = 0; count < 300; ++count) heavy.send("COPY a b REPLACE; INCR count");
    while (light.ask("GET count") == "0") continue;
    CHECK(std::stoi(light.ask("GETEX count")) < 300);
    for (int count = 1; count <= 300; ++count)
      REQUIRE(heavy.next(2) == "1; " + std::to_string(count));
  }
  CHECK(store.probes["write put off"] > 20);
}

TEST_CASE("a light write waits for one turn of each heavy client at most") {
  ScriptedStore store(2);
  const HostId app = store.world.add_host("app");
  REQUIRE(store.ask(0, {"SET", "a", std::string(1 << 20, 'v')}) == "OK");
  std::list<ScriptedClient> heavy;
  while (heavy.size() < 4) {
    ScriptedClient& client = heavy.emplace_back(store, app, 0);
    for (int count = 0; count < 200; ++count) client.send("COPY a b REPLACE; INCR count");
  }
  for (const HostId node : {0U, 1U}) {
    ScriptedClient light(store, app, node);
    while (light.ask("GET count") == "nil") continue;
    const int before = std::stoi(light.ask("GET count"));
    CHECK(std::stoi(light.ask("GETEX count")) < before + 120);  // a turn has 12
  }
}

TEST_CASE("scripts that together exceed the limits of one wait") {
  ScriptedStore store(2);
  for (const HostId node : {0U, 1U}) {
    ScriptedClient client(store, store.world.add_host("app" + std::to_string(node)), node);
    REQUIRE(client.ask("SET count 0") == "OK");
    for (int count = 0; count < 6; ++count) {
      client.send_words({"EVAL", "for i = 1, 6e6 do end return redis.call('incr', 'count')", "0"});
      client.send("INCR count");
    }
    CHECK(client.next(12) == "1; 2; 3; 4; 5; 6; 7; 8; 9; 10; 11; 12");
  }
}

TEST_CASE("a short log of costly writes is replaced by a snapshot") {
  StoreConfig config;
  config.log_bytes = 2 << 20;
  ScriptedStore store(1, config);
  REQUIRE(store.ask(0, {"SET", "a", std::string(1 << 20, 'v')}) == "OK");
  REQUIRE(store.pipeline(0, 50, {"COPY", "a", "b", "REPLACE"}));
  store.run_for(1s);
  CHECK(store.probes["snapshot taken"] == 0);
  REQUIRE(store.pipeline(0, 100, {"COPY", "a", "b", "REPLACE"}));
  store.run_for(1s);
  CHECK(store.probes["snapshot taken"] == 1);
}

TEST_CASE("transactions: one that only reads is not logged") {
  ScriptedStore store(1);
  ScriptedClient client(store, store.world.add_host("app"), 0);
  const auto last_index = [&store] {
    const std::string info = store.ask(0, {"INFO"});
    return std::stoi(info.substr(info.find("last_index:") + 11));
  };
  REQUIRE(client.ask("SETNX a 1") == "1");
  const int before = last_index();
  CHECK(client.ask("MULTI; GET a; EXEC") == "OK; QUEUED; [1]");
  CHECK(last_index() == before);
  CHECK(client.ask("MULTI; INCR a; INCR a; EXEC") == "OK; QUEUED; QUEUED; [2 3]");
  CHECK(last_index() == before + 1);
}

TEST_CASE("transactions: at the quota, one that can grow does nothing, and deletes work") {
  StoreConfig config;
  config.quota_bytes = 10'000;
  ScriptedStore store(1, config);
  ScriptedClient client(store, store.world.add_host("app"), 0);
  REQUIRE(store.ask(0, {"SET", "a", std::string(20'000, 'v')}) == "OK");
  CHECK(client.ask("MULTI; DEL a; SET b 1; EXEC").contains("discarded because of: OOM"));
  CHECK(client.ask("MULTI; DEL a; EXEC") == "OK; QUEUED; [1]");
}

TEST_CASE("transactions: one that is too long does nothing, and the error names the limit") {
  ScriptedStore store(1);
  ScriptedClient client(store, store.world.add_host("app"), 0);
  client.send("MULTI; SET a 1");
  for (int count = 0; count < 2; ++count)
    client.send_words({"SET", "b", std::string(8 << 20, 'v')});
  CHECK(
      client.next(4).ends_with("QUEUED; ERR a transaction has at most 16777216 bytes, including "
                               "its watched keys"));
  CHECK(client.ask("EXEC; DBSIZE") ==
        "EXECABORT Transaction discarded because of previous errors.; 0");
}

}  // namespace piccolo::test
