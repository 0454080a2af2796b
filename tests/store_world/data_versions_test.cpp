// A store whose members know different data versions.

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/net_sim/faults.hpp"
#include "scripted_client.hpp"
#include "scripted_store.hpp"
#include "store/connection.hpp"

namespace piccolo::test {
namespace {

using namespace std::chrono_literals;

constexpr store::ProtocolVersions first_release{1, 2};

void restart_as(ScriptedStore& store, HostId node, store::ProtocolVersions versions) {
  store.world.kill(node);
  store.versions[node] = versions;
  store.world.start(node);
  store.run_for(2s);
}

void make_leader(ScriptedStore& store, HostId node) {
  for (HostId asked = 0; asked < 3; ++asked)
    store.ask(asked, {"MEMBER", "LEAD", store.member(node)});
  store.run_for(1s);
  REQUIRE(store.ask(node, {"INFO"}).contains("role:leader"));
}

Task<void> send_mixed_writes(Env& env, Endpoint node, std::vector<store::ReplyValue>* replies) {
  std::string requests;
  store::append_request(requests, {"SET", "a", "1", "EX", "5"});
  store::append_request(requests, {"SET", "a", "2", "GET"});
  store::append_request(requests, {"EXPIRE", "a", "5"});
  store::append_request(requests, {"GETDEL", "a"});
  store::append_request(requests, {"DEL", "a"});
  sim::StoreConnection connection(env);
  Result<void> done = co_await connection.open(node, 1min);
  if (done) done = co_await connection.exchange(std::move(requests), 5, 1min, replies);
  CHECK(done);
}

void check_refuses_new_commands(ScriptedStore& store, HostId node, HostId old) {
  std::vector<store::ReplyValue> replies;
  const Endpoint at(store.world.host_address(node), StoreConfig().client_port);
  store.run_client([&](Env& env) { return send_mixed_writes(env, at, &replies); });
  REQUIRE(replies.size() == 5);
  const std::string error = "needs data version 2, which the member " + store.member(old);
  for (const std::size_t refused : {0U, 2U, 3U}) CHECK(replies[refused].text.contains(error));
  CHECK(replies[1].type == store::ReplyValue::Type::null);
  CHECK(replies[4].integer == 1);
  CHECK(store.ask(node, {"TTL", "a"}).contains(error));
}

}  // namespace

TEST_CASE("versions: a refused read can follow a long one") {
  ScriptedStore store(3, StoreConfig(), store::ProtocolVersions{1, 4});
  restart_as(store, 0, store::ProtocolVersions());
  restart_as(store, 1, store::ProtocolVersions());
  make_leader(store, 0);
  REQUIRE(store.ask(0, {"SET", "long", std::string(100'000, 'v')}) == "OK");
  const HostId from = store.world.add_host("client");
  for (const HostId leader : {0U, 2U}) {
    make_leader(store, leader);
    ScriptedClient client(store, from, 1);
    client.send("GET long; HLEN hash; MGET long long; HLEN hash; STRLEN long");
    for (const char* const values : {"v*100000", "[v*100000 v*100000]"}) {
      CHECK(client.next() == values);
      CHECK(client.next().contains("needs data version 3"));
    }
    CHECK(client.next() == "100000");
  }
}

TEST_CASE("versions: an old member counts until its removal is committed") {
  ScriptedStore store(3, StoreConfig(), first_release);
  restart_as(store, 0, store::ProtocolVersions());
  restart_as(store, 2, store::ProtocolVersions());
  make_leader(store, 0);
  InjectedFault stalled = store.world.inject(StalledDisk{2});
  ScriptedClient administrator(store, store.world.add_host("administrator"), 0);
  administrator.send_words({"MEMBER", "REMOVE", store.member(1)});
  store.run_for(400ms);
  REQUIRE(store.info_number(0, "configuration_index") > store.info_number(0, "commit_index"));
  CHECK_FALSE(store.logs[0].contains("uses data version 4"));
  CHECK_FALSE(store.logs[0].contains("uses data version 5"));
  stalled.heal();
  CHECK(administrator.next() == "OK");
  CHECK(administrator.ask("HSET hash field value") == "1");
}

TEST_CASE("versions: new commands are refused until the last member is upgraded") {
  ScriptedStore store(3, StoreConfig(), first_release);
  REQUIRE(store.ask(0, {"SET", "old", "1"}) == "OK");
  restart_as(store, 1, store::ProtocolVersions());
  restart_as(store, 2, store::ProtocolVersions());
  check_refuses_new_commands(store, 1, 0);
  make_leader(store, 1);
  check_refuses_new_commands(store, 2, 0);
  restart_as(store, 2, first_release);  // there is still a way back
  restart_as(store, 2, store::ProtocolVersions());
  store.world.kill(0);
  store.run_for(3s);
  check_refuses_new_commands(store, 1, 0);
  CHECK(store.info_number(1, "data_version") == 1);
  CHECK(store.info_number(1, "newest_data_version") == 6);

  restart_as(store, 0, store::ProtocolVersions());
  for (HostId node = 0; node < 3; ++node) CHECK(store.info_number(node, "data_version") == 6);
  CHECK(store.integer(0, {"EXPIRE", "old", "5"}) == 1);
  restart_as(store, 0, first_release);
  CHECK(std::exchange(store.error, {}) == Errc::unknown_version);
  CHECK(store.ask(2, {"SET", "new", "1", "EX", "5"}) == "OK");
}

TEST_CASE(
    "versions: scripts stay in the log, without hashes, until the last member knows version 3") {
  constexpr store::ProtocolVersions second_release{1, 4};
  ScriptedStore store(3, StoreConfig(), second_release);
  restart_as(store, 1, store::ProtocolVersions());
  restart_as(store, 2, store::ProtocolVersions());
  const char* const halfway = "redis.call('incr', 'n') return redis.call('hincrby', 'h', 'f', 1)";
  for (const HostId leader : {0U, 1U}) {
    make_leader(store, leader);
    CHECK(store.ask(2, {"HSET", "h", "f", "1"})
              .contains("needs data version 3, which the member " + store.member(0)));
    CHECK(ScriptedClient(store, store.world.add_host(fmt::format("app{}", leader)), 2)
              .ask("MULTI; INCR n; HDEL h f; EXEC")
              .contains("needs data version 3"));
    CHECK(store.ask(2, {"EVAL", halfway, "0"}).contains("Unknown Redis command"));
  }
  restart_as(store, 0, store::ProtocolVersions());
  CHECK(store.integer(2, {"EVAL", halfway, "0"}) == 1);
  for (HostId node = 0; node < 3; ++node) restart_as(store, node, store::ProtocolVersions());
  make_leader(store, 2);
  CHECK(store.ask(0, {"GET", "n"}) == "3");
  CHECK(store.ask(0, {"HGET", "h", "f"}) == "1");
  restart_as(store, 0, second_release);
  CHECK(std::exchange(store.error, {}) == Errc::unknown_version);
}

TEST_CASE("versions: the first client of a new store can use all commands") {
  for (const bool is_write : {false, true}) {
    ScriptedStore store(3);
    for (HostId node = 0; node < 3; ++node) store.world.inject(NewDisk{node}).heal();
    for (ProcessId node = 0; node < 3; ++node) store.world.start(node);
    store.run_for(1ms);
    REQUIRE(store.ask(1, {"INFO"}).contains("leader:unknown"));
    if (is_write) {
      CHECK(store.ask(1, {"SET", "a", "1", "EX", "5"}) == "OK");
    } else {
      CHECK(store.integer(1, {"TTL", "a"}) == -2);
    }
  }
}

TEST_CASE("versions: a node that is too old cannot join") {
  ScriptedStore store(3);
  SECTION("with MEMBER ADD") {
    REQUIRE(store.ask(0, {"MEMBER", "REMOVE", store.member(2)}) == "OK");
    store.run_for(2s);
    REQUIRE(store.ask(0, {"MEMBER", "ADD", store.member(2)}) == "OK");
  }
  SECTION("in the place of a member that has lost its disk") {}
  store.world.inject(NewDisk{2}).heal();
  restart_as(store, 2, first_release);
  store.run_for(3s);
  CHECK(store.info_number(2, "last_index") == 0);
  CHECK(store.ask(0, {"INFO"}).contains("state=knows only data version 1 but the store uses 6;"));
  CHECK(store.logs[2].contains("upgrade this member"));
  restart_as(store, 2, store::ProtocolVersions());
  store.run_for(2s);
  CHECK(store.info_number(2, "data_version") == 6);
}

TEST_CASE("quota: writes that can grow are refused, in both data versions") {
  StoreConfig config;
  config.quota_bytes = 5000;
  const bool has_old_member = GENERATE(true, false);
  ScriptedStore store(3, config, has_old_member ? first_release : store::ProtocolVersions());
  restart_as(store, 1, store::ProtocolVersions());
  // The smallest quota counts, also that of a follower.
  store.configs[2].store.quota_bytes = 1000;
  restart_as(store, 2, store::ProtocolVersions());
  make_leader(store, 1);
  const std::string value(1000, 'x');
  CHECK(store.ask(0, {"SET", "a", value}) == "OK");
  CHECK(store.ask(0, {"SET", "b", "1"}).starts_with("OOM "));
  for (ProcessId node = 0; node < 3; ++node) store.world.kill(node);
  for (ProcessId node = 0; node < 3; ++node) store.world.start(node);
  store.run_for(3s);
  make_leader(store, 1);
  CHECK(store.ask(2, {"INCR", "b"}).starts_with("OOM "));
  CHECK(store.ask(2, {"GET", "a"}) == value);
  CHECK(store.integer(2, {"DEL", "a"}) == 1);
  CHECK(store.ask(2, {"SET", "b", "1"}) == "OK");
}

}  // namespace piccolo::test
