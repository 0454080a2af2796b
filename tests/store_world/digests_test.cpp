// A member whose data differs from that of the others.

#include <chrono>
#include <memory>
#include <string>

#include "catch.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "scripted_store.hpp"

namespace piccolo::test {
namespace {

using namespace std::chrono_literals;

// Changes the last entry of the log, with a correct checksum.
Task<void> change_color(Env& env, std::string color) {
  store::ServerFiles files(env);
  const Result<raft::Stored> stored = co_await files.open();
  REQUIRE(stored);
  const raft::Index last = stored->log.last_index();
  raft::Entry entry = stored->log[last];
  std::string data = *entry.data;
  data.replace(data.find("green"), color.size(), color);
  entry.data = std::make_shared<const std::string>(data);
  files.drop_from(last);
  files.append(entry);
  const Result<void> durable = co_await files.log_progress();
  REQUIRE(durable);
}

void restart_with_color(ScriptedStore& store, HostId node, const char* color) {
  store.world.kill(node);
  store.use_files(node, [color](Env& env) { return change_color(env, color); });
  store.world.start(node);
  store.run_for(100ms);
}

bool reports_difference(ScriptedStore& store, HostId node, HostId other) {
  return store.logs[node].contains("warn: [" + store.member(other) + "] has diverged from this");
}

bool is_outvoted(ScriptedStore& store, HostId node) {
  return store.logs[node].contains(
      "warn: The data of this member differs from that of the majority");
}

}  // namespace

TEST_CASE("digests: a member with other data is reported, and does not lead") {
  ScriptedStore store(3);
  REQUIRE(store.ask(0, {"SET", "color", "green"}) == "OK");
  store.run_for(1s);
  restart_with_color(store, 2, "brown");
  SECTION("as a follower") {}
  SECTION("as the leader") { REQUIRE(store.ask(0, {"MEMBER", "LEAD", store.member(2)}) == "OK"); }
  store.run_for(2s);
  for (const HostId good : {0U, 1U}) {
    CHECK(reports_difference(store, good, 2));
    CHECK(reports_difference(store, 2, good));
    CHECK_FALSE(reports_difference(store, good, 1 - good));
    CHECK_FALSE(is_outvoted(store, good));
    CHECK(store.ask(good, {"INFO"}).contains("\r\ndata:differs\r\ndisputed:0\r\n"));
  }
  CHECK(is_outvoted(store, 2));
  CHECK(store.ask(2, {"INFO"}).contains("\r\ndata:outvoted\r\n"));
  CHECK(store.ask(2, {"GET", "color"}) == "green");
  CHECK_FALSE(store.pipeline(2, 1, {"SUBSCRIBE", "news"}));
  CHECK(
      store.logs[2].contains("miss messages, because of ERR A majority of the members has other"));

  // It still votes and stores entries.
  const HostId leader = store.ask(0, {"INFO"}).contains("role:leader") ? 0 : 1;
  REQUIRE(store.ask(leader, {"MEMBER", "LEAD", store.member(2)}) == "OK");
  store.run_for(1s);
  CHECK(store.ask(leader, {"INFO"}).contains("role:leader"));
  store.world.kill(leader);
  store.run_for(3s);
  CHECK(store.ask(2, {"SET", "color", "red", "NX", "GET"}) == "green");
}

TEST_CASE("digests: without a majority for any data, all members report it and go on") {
  ScriptedStore store(3);
  REQUIRE(store.ask(0, {"SET", "color", "green"}) == "OK");
  store.run_for(1s);
  restart_with_color(store, 1, "white");
  restart_with_color(store, 2, "brown");
  store.run_for(3s);
  for (HostId node = 0; node < 3; ++node) CHECK(reports_difference(store, node, (node + 1) % 3));
  CHECK_FALSE(is_outvoted(store, 0));
  const bool is_settled = is_outvoted(store, 1) && is_outvoted(store, 2);
  CHECK(store.ask(0, {"INFO"}).contains(is_settled ? "\r\ndisputed:0" : "\r\ndisputed:1"));
  CHECK(store.ask(1, {"GET", "color"}) == "green");
  REQUIRE(store.ask(1, {"SET", "color", "red"}) == "OK");
  store.run_for(2s);
  CHECK(store.logs[0].contains("[" + store.member(2) + "] has the same data as this member again"));
  CHECK(store.ask(0, {"INFO"}).contains("\r\ndata:ok\r\n"));
}

}  // namespace piccolo::test
