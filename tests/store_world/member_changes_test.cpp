// Changes of the members while a machine is lost for good. In random campaigns, it comes back.

#include <cstddef>
#include <string>
#include <vector>

#include "catch.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "scripted_store.hpp"

namespace piccolo::test {

using namespace std::chrono_literals;

namespace {

Task<void> join_without_entries(Env& env) {
  store::ServerFiles files(env, StoreConfig().log_bytes);
  const Result<raft::Stored> opened = co_await files.open();
  CHECK(opened);
  const Result<void> joined = co_await files.set_cluster(77);
  CHECK(joined);
}

void restart_with_hosts(ScriptedStore& store, HostId node, const std::vector<HostId>& listed) {
  std::vector<HostPort>& hosts = store.configs[node].discovery.hosts;
  hosts.clear();
  for (const HostId each : listed) hosts.push_back(HostPort::parse(store.member(each)).value());
  store.world.kill(node);
  store.world.start(node);
  store.run_for(2s);
}

// The node runs with an empty disk afterwards, and is no member.
void make_spare(ScriptedStore& store, HostId node) {
  REQUIRE(store.ask(0, {"MEMBER", "REMOVE", store.member(node)}) == "OK");
  store.run_for(2s);
  store.world.inject(NewDisk{node}).heal();
  store.world.start(node);
  store.run_for(1s);
}

// Waits for the changes that are under way.
std::size_t settled_voters(ScriptedStore& store) {
  store.run_for(4s);
  const std::string info = store.ask(0, {"INFO"});
  CHECK_FALSE(info.contains("part=learner"));
  std::size_t voters = 0;
  for (std::size_t at = 0; (at = info.find("part=voter", at)) != std::string::npos; ++at) ++voters;
  return voters;
}

}  // namespace

TEST_CASE("an addition is refused while some member could then create a second store") {
  for (const HostId leader : {0U, 1U}) {
    CAPTURE(leader);
    ScriptedStore store(4);
    make_spare(store, 3);
    restart_with_hosts(store, 1, {1, 0});
    if (leader != 0) REQUIRE(store.ask(0, {"MEMBER", "LEAD", store.member(leader)}) == "OK");
    store.run_for(2s);
    const std::string refusal = store.ask(leader, {"MEMBER", "ADD", store.member(3)});
    CHECK(refusal.starts_with("SECONDSTORE " + store.member(1) + " would list only 2 of 4"));
    CHECK(settled_voters(store) == 3);

    if (leader != 0) REQUIRE(store.ask(leader, {"MEMBER", "LEAD", store.member(0)}) == "OK");
    store.run_for(2s);
    restart_with_hosts(store, 1, {1, 0, 2, 3});
    CHECK(settled_voters(store) == 3);
    CHECK(store.ask(0, {"MEMBER", "ADD", store.member(3)}) == "OK");
    CHECK(settled_voters(store) == 4);
  }
}

TEST_CASE("an addition is refused if the new member could create a second store") {
  ScriptedStore store(4);
  make_spare(store, 3);
  store.world.kill(3);
  REQUIRE(store.ask(0, {"MEMBER", "ADD", store.member(3)}) == "OK");
  restart_with_hosts(store, 3, {3, 0});
  CHECK(settled_voters(store) == 3);
  CHECK(store.logs[0].contains("is not added"));
  CHECK(store.ask(0, {"MEMBER", "ADD", store.member(3)})
            .starts_with("SECONDSTORE " + store.member(3)));
  // With this order, only the other member could create a store.
  restart_with_hosts(store, 3, {0, 3});
  CHECK(store.ask(0, {"MEMBER", "ADD", store.member(3)}) == "OK");
  CHECK(settled_voters(store) == 4);
}

TEST_CASE("an addition waits if an earlier one has made a list of hosts too short") {
  ScriptedStore store(4);
  restart_with_hosts(store, 1, {1, 0});
  for (const HostId node : {2U, 3U}) make_spare(store, node);
  for (const HostId node : {2U, 3U}) store.world.kill(node);
  for (const HostId node : {2U, 3U})
    REQUIRE(store.ask(0, {"MEMBER", "ADD", store.member(node)}) == "OK");
  for (const HostId node : {2U, 3U}) store.world.start(node);
  CHECK(settled_voters(store) == 3);
}

TEST_CASE("an addition can always replace a member that is down") {
  ScriptedStore store(4);
  make_spare(store, 3);
  SECTION("although its own list is too short") { restart_with_hosts(store, 2, {2}); }
  SECTION("although the list of another member is too short for one more") {
    restart_with_hosts(store, 1, {1, 0});
  }
  REQUIRE(store.ask(0, {"MEMBER", "ADD", store.member(3)}).starts_with("SECONDSTORE"));
  store.world.kill(2);
  store.run_for(100ms);
  CHECK(store.ask(0, {"MEMBER", "ADD", store.member(3)}) == "OK");
  CHECK(settled_voters(store) == 4);
  CHECK(store.ask(0, {"MEMBER", "REMOVE", store.member(2)}) == "OK");
  CHECK(settled_voters(store) == 3);
}

TEST_CASE("an addition replaces only one of the members that are down") {
  ScriptedStore store(7);
  for (const HostId node : {5U, 6U}) make_spare(store, node);
  restart_with_hosts(store, 1, {1, 0, 2});
  for (const HostId node : {3U, 4U}) store.world.kill(node);
  store.run_for(100ms);
  CHECK(store.ask(0, {"MEMBER", "ADD", store.member(5)}) == "OK");
  CHECK(settled_voters(store) == 6);
  CHECK(store.ask(0, {"MEMBER", "ADD", store.member(6)}).starts_with("SECONDSTORE"));
  CHECK(store.ask(0, {"MEMBER", "REMOVE", store.member(3)}) == "OK");
  CHECK(settled_voters(store) == 5);
  CHECK(store.ask(0, {"MEMBER", "ADD", store.member(6)}) == "OK");
  CHECK(settled_voters(store) == 6);
}

TEST_CASE("a member is not removed if the others would have no majority") {
  ScriptedStore store(3);
  SECTION("because one is down") {
    store.world.kill(2);
    store.run_for(1s);
    CHECK(store.ask(0, {"MEMBER", "REMOVE", store.member(1)}).starts_with("NOMAJORITY"));
    CHECK(store.ask(0, {"MEMBER", "REMOVE", store.member(0)}).starts_with("NOMAJORITY"));
    CHECK(store.ask(0, {"MEMBER", "REMOVE", store.member(2)}) == "OK");
  }
  SECTION("because one fails right after the command") {
    CHECK(store.ask(0, {"MEMBER", "REMOVE", store.member(1)}) == "OK");
    store.world.kill(2);
  }
  store.run_for(3s);
  CHECK(store.ask(0, {"SET", "color", "green"}) == "OK");
}

TEST_CASE("a new leader does not take the old identity of a member for its successor") {
  ScriptedStore store(5);
  // Node 1 does not learn that its connection is dead.
  const InjectedFault cut = store.world.inject(Partition{1, 4});
  store.world.inject(NewDisk{4}).heal();
  store.world.start(4);
  while (!store.logs[1].contains("is a learner")) {
    REQUIRE(store.world.now() < TimePoint(10s));
    store.run_for(10ms);
  }
  REQUIRE(store.ask(0, {"MEMBER", "LEAD", store.member(1)}) == "OK");
  store.run_for(3s);
  REQUIRE(store.logs[1].contains("This node is the leader"));
  CHECK_FALSE(store.logs[1].contains("has lost its data"));
}

TEST_CASE("a new leader does not take a short-lived identity of a member for its successor") {
  StoreConfig config;
  config.heartbeat = 20ms;
  config.leader_timeout = 100ms;
  ScriptedStore store(3, config);
  const auto replace_disk = [&store] {
    store.world.kill(2);
    store.world.inject(NewDisk{2}).heal();
    store.world.start(2);
  };
  // Only node 1 meets the second identity, and its connection stays open.
  store.world.kill(2);
  store.run_for(10ms);
  InjectedFault unseen = store.world.inject(Hold{2, 0});
  replace_disk();
  store.run_for(300ms);
  const InjectedFault silent = store.world.inject(Partition{1, 2});
  store.world.kill(2);
  unseen.heal();
  store.run_for(10ms);
  replace_disk();
  store.run_for(1200ms);
  REQUIRE(store.logs[0].contains("has lost its data"));
  REQUIRE(store.ask(0, {"MEMBER", "LEAD", store.member(1)}) == "OK");
  store.run_for(400ms);
  REQUIRE(store.ask(1, {"INFO"}).contains("role:leader"));
  CHECK_FALSE(store.logs[1].contains("has lost its data"));
}

TEST_CASE("a store is created although members have joined an earlier attempt") {
  ScriptedStore store(3);
  for (HostId node = 0; node < 3; ++node) {
    store.world.inject(NewDisk{node}).heal();
    store.world.kill(node);
    if (node != 0) store.use_files(node, &join_without_entries);
  }
  for (HostId node = 0; node < 3; ++node) store.world.start(node);
  store.run_for(3s);
  CHECK(store.ask(2, {"SET", "color", "green"}) == "OK");
}

TEST_CASE("a learner that has failed does not become a voter") {
  ScriptedStore store(2);
  REQUIRE(store.ask(0, {"MEMBER", "REMOVE", store.member(1)}) == "OK");
  store.run_for(2s);
  REQUIRE(store.ask(0, {"MEMBER", "ADD", store.member(1)}) == "OK");
  while (!store.ask(0, {"INFO"}).contains("part=learner"))
    REQUIRE(store.world.now() < TimePoint(9s));
  store.world.kill(1);
  store.run_for(3s);
  CHECK(store.ask(0, {"SET", "color", "green"}) == "OK");
}

TEST_CASE("a member that has lost its files returns, although its first replacement is lost") {
  ScriptedStore store(3);
  InjectedFault first = store.world.inject(StalledDisk{0});
  InjectedFault second = store.world.inject(StalledDisk{1});
  store.world.inject(NewDisk{2}).heal();
  store.world.start(2);
  store.run_for(std::chrono::seconds(2));
  REQUIRE(store.ask(2, {"INFO"}).contains("role:learner"));
  store.world.power_off(0);
  store.world.power_off(1);
  first.heal();
  second.heal();
  store.world.kill(2);
  for (HostId node = 0; node < 3; ++node) {
    if (node < 2) store.world.power_on(node);
    store.world.start(node);
  }
  store.run_for(std::chrono::seconds(10));
  store.world.kill(1);
  store.run_for(std::chrono::seconds(3));
  CHECK(store.ask(0, {"SET", "color", "green"}) == "OK");
}

// The former leader's election timer often expires while it writes its vote for the next one.
TEST_CASE("a hand-over takes one term, also with slow disks") {
  constexpr HostId nodes = 5;
  ScriptedStore store(nodes);
  const std::uint64_t first_term = store.info_number(0, "term");
  for (HostId turn = 1; turn <= 20; ++turn) {
    const HostId next = turn % nodes;
    const HostId leader = (turn - 1) % nodes;
    std::vector<InjectedFault> slow_disks;
    slow_disks.reserve(nodes);
    for (HostId node = 0; node < nodes; ++node)
      slow_disks.push_back(store.world.inject(SlowDisk{node, node == leader ? 60ms : 70ms}));
    REQUIRE(store.ask(leader, {"MEMBER", "LEAD", store.member(next)}) == "OK");
    store.run_for(2s);
    REQUIRE(store.info_number(next, "term") == first_term + turn);
  }
}

}  // namespace piccolo::test
