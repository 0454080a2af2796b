// Members that return at other addresses, or after they were replaced.

#include <string>
#include <vector>

#include "catch.hpp"
#include "piccolo/net_sim/disk_image.hpp"
#include "scripted_store.hpp"

namespace piccolo::test {
namespace {

using namespace std::chrono_literals;

// Starts these nodes again on other ports. Only they get the new list.
void move_members(ScriptedStore& store, const std::vector<HostId>& nodes, bool binds_any) {
  std::vector<HostPort> hosts = store.configs[0].discovery.hosts;
  for (const HostId node : nodes) hosts[node].port = 20000;
  for (const HostId node : nodes) {
    store.world.kill(node);
    DiscoveryConfig& discovery = store.configs[node].discovery;
    discovery.hosts = hosts;
    discovery.bind_port = hosts[node].port;
    if (binds_any) discovery.bind_host = "0.0.0.0";
  }
  for (const HostId node : nodes) store.world.start(node);
}

// Afterwards, the log has the names of the hosts, and node 0 leads.
void list_by_name(ScriptedStore& store) {
  for (HostId node = 0; node < 3; ++node)
    store.configs[0].discovery.hosts[node].host = store.world.host_name(node);
  move_members(store, {0, 1, 2}, true);
  store.run_for(8s);
  const std::string first = store.configs[0].discovery.hosts[0].to_string();
  for (HostId node = 0; node < 3; ++node) store.ask(node, {"MEMBER", "LEAD", first});
  store.run_for(2s);
  REQUIRE(store.ask(0, {"INFO"}).contains("role:leader"));
}

// Each node lists exactly these voters, and any two of them are a majority.
void check_all_vote(ScriptedStore& store) {
  for (HostId node = 0; node < 3; ++node) {
    const std::string info = store.ask(node, {"INFO"});
    CAPTURE(info);
    CHECK_FALSE(info.contains("member3:"));
    for (HostId other = 0; other < 3; ++other) {
      const std::string address = store.configs[other].discovery.hosts[other].to_string();
      const std::size_t line = info.find(":address=" + address + ",");
      REQUIRE(line != std::string::npos);
      CHECK(info.substr(line, info.find('\r', line) - line).contains(",part=voter,"));
    }
  }
  for (HostId down = 0; down < 3; ++down) {
    store.world.kill(down);
    store.run_for(3s);
    CHECK(store.ask((down + 1) % 3, {"GET", "color"}) == "green");
    store.world.start(down);
  }
}

}  // namespace

TEST_CASE("the leader forgets an old address of a member that it has added") {
  ScriptedStore store(3);
  REQUIRE(store.ask(0, {"SET", "color", "green"}) == "OK");
  REQUIRE(store.ask(0, {"MEMBER", "REMOVE", store.member(2)}) == "OK");
  store.run_for(3s);
  store.world.inject(NewDisk{2}).heal();
  store.world.start(2);
  REQUIRE(store.ask(0, {"MEMBER", "ADD", store.member(2)}) == "OK");
  store.run_for(5s);
  move_members(store, {2}, false);
  store.run_for(8s);
  check_all_vote(store);
}

TEST_CASE("a member can move to an address that was removed earlier") {
  ScriptedStore store(3);
  REQUIRE(store.ask(0, {"SET", "color", "green"}) == "OK");
  const std::string address = HostPort(store.configs[0].discovery.hosts[2].host, 20000).to_string();
  REQUIRE(store.ask(0, {"MEMBER", "ADD", address}) == "OK");
  REQUIRE(store.ask(0, {"MEMBER", "REMOVE", address}) == "OK");
  move_members(store, {2}, false);
  store.run_for(8s);
  check_all_vote(store);
}

TEST_CASE("members move to new addresses") {
  const std::vector<std::vector<HostId>> groups{{0}, {2}, {1, 2}, {0, 1, 2}};
  for (const bool binds_any : {false, true}) {
    for (const std::vector<HostId>& nodes : groups) {
      CAPTURE(binds_any, nodes);
      ScriptedStore store(3);
      REQUIRE(store.ask(0, {"SET", "color", "green"}) == "OK");
      move_members(store, nodes, binds_any);
      store.run_for(8s);
      check_all_vote(store);
    }
  }
}

TEST_CASE("a member that has moved and finds no others says what to do") {
  ScriptedStore store(3);
  store.world.kill(1);
  store.world.kill(2);
  move_members(store, {0}, false);
  store.run_for(3s);
  CHECK(store.logs[0].contains("finds only 1 of 3 voters"));
}

TEST_CASE("a member warns if `hosts` does not fit its store") {
  ScriptedStore store(1);
  CHECK_FALSE(store.logs[0].contains("`hosts`"));
  store.world.kill(0);
  std::vector<HostPort>& hosts = store.configs[0].discovery.hosts;
  std::string expected = "warn: This is the only member of its store, although `hosts` lists 2";
  SECTION("because it is alone, as after a restore") { hosts.emplace_back(hosts[0].host, 20000); }
  SECTION("because it is new and not listed") {
    store.world.inject(NewDisk{0}).heal();
    hosts[0].port = 20000;
    expected = "warn: `hosts` does not list [" + store.configs[0].discovery.bind_host;
  }
  store.world.start(0);
  store.run_for(1s);
  CHECK(store.logs[0].contains(expected));
}

TEST_CASE("the only member moves to a new address") {
  for (const bool binds_any : {false, true}) {
    ScriptedStore store(1);
    move_members(store, {0}, binds_any);
    store.run_for(4s);
    const std::string info = store.ask(0, {"INFO"});
    CHECK(info.contains(":20000,"));
    CHECK_FALSE(info.contains("member1:"));
  }
}

TEST_CASE("a member that is listed by name and has lost its disk is not excluded") {
  ScriptedStore store(3);
  REQUIRE(store.ask(0, {"SET", "color", "green"}) == "OK");
  list_by_name(store);
  SECTION("if the leader fails and loses the change") {
    InjectedFault first = store.world.inject(StalledDisk{0});
    InjectedFault second = store.world.inject(StalledDisk{1});
    store.world.inject(NewDisk{2}).heal();
    store.world.start(2);
    store.run_for(2s);
    REQUIRE(store.ask(2, {"INFO"}).contains("role:learner"));
    store.world.power_off(0);
    store.world.power_off(1);
    first.heal();
    second.heal();
    for (HostId node = 0; node < 2; ++node) {
      store.world.power_on(node);
      store.world.start(node);
    }
  }
  SECTION("nor another one, whose name leads to its machine") {
    const InjectedFault misled =
        store.world.inject(NameTrouble{1, NameTrouble::What::moved, {}, 2});
    const InjectedFault unknown = store.world.inject(NameTrouble{2, NameTrouble::What::unknown});
    store.world.kill(1);
    store.world.inject(NewDisk{2}).heal();
    store.world.start(2);
    store.run_for(3s);
    CHECK_FALSE(store.logs[0].contains("[n1:20000] has lost its data"));
    store.world.start(1);
  }
  store.run_for(10s);
  check_all_vote(store);
}

TEST_CASE("a member that was replaced returns with its old files") {
  ScriptedStore store(3);
  REQUIRE(store.ask(0, {"SET", "color", "green"}) == "OK");
  store.world.kill(2);
  const DiskImage old_files = take_image_of_process(store.world, 2);
  store.world.inject(NewDisk{2}).heal();
  store.world.start(2);
  store.run_for(4s);
  store.world.inject(NewDisk{2}).heal();
  store.world.kill(2);
  restore_image_of_process(store.world, 2, old_files);
  store.world.start(2);
  store.run_for(4s);
  check_all_vote(store);
}

}  // namespace piccolo::test
