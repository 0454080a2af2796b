// Members that cannot write.

#include <chrono>
#include <cstdint>
#include <string>

#include "catch.hpp"
#include "piccolo/net_sim/faults.hpp"
#include "scripted_store.hpp"

namespace piccolo::test {
namespace {

using namespace std::chrono_literals;

// Writes more than the log has reserved. Returns the first error, or "OK".
std::string use_up_reserve(ScriptedStore& store, HostId node) {
  std::string reply = "OK";
  for (int write = 0; write < 40 && reply == "OK"; ++write) {
    reply = store.ask(node, {"SET", "key", std::string(1000, 'x')});
    store.run_for(20ms);
  }
  return reply;
}

StoreConfig small_reserve() {
  StoreConfig config;
  config.log_bytes = 100'000;
  return config;
}

}  // namespace

TEST_CASE("full disks: the leader hands over, and no write fails") {
  ScriptedStore store(3, small_reserve());
  const std::uint64_t term = store.info_number(0, "term");
  const InjectedFault full = store.world.inject(FullDisk{0});
  CHECK(use_up_reserve(store, 0) == "OK");
  store.run_for(5s);
  CHECK(store.ask(0, {"INFO"}).contains("role:follower"));
  CHECK(store.info_number(1, "term") == term + 1);
  CHECK(store.logs[0].contains("to lead, because its disk is full"));
}

TEST_CASE("full disks: if a majority is full, the leader stays, and writes are refused") {
  ScriptedStore store(3, small_reserve());
  REQUIRE(store.ask(0, {"SET", "lease", "1", "EX", "3"}) == "OK");
  const std::uint64_t term = store.info_number(0, "term");
  InjectedFault first;
  InjectedFault second = store.world.inject(FullDisk{1});
  InjectedFault third;
  SECTION("with the leader") { first = store.world.inject(FullDisk{0}); }
  SECTION("without the leader") { third = store.world.inject(FullDisk{2}); }
  SECTION("all") {
    first = store.world.inject(FullDisk{0});
    third = store.world.inject(FullDisk{2});
  }
  // A write that was on its way when the disks filled up can time out.
  CHECK(use_up_reserve(store, 2) != "OK");
  store.run_for(5s);
  CHECK(store.ask(2, {"SET", "key", "1"}).starts_with("DISKFULL "));
  CHECK(store.ask(2, {"GET", "key"}).size() == 1000);
  CHECK(store.info_number(0, "term") == term);
  second.heal();
  third.heal();
  store.run_for(4s);
  CHECK(store.ask(0, {"SET", "key", "1"}) == "OK");
  CHECK(store.ask(0, {"GET", "lease"}).empty());
}

TEST_CASE("full disks: reads work after an election, too") {
  ScriptedStore store(3, small_reserve());
  const InjectedFault first = store.world.inject(FullDisk{0});
  const InjectedFault second = store.world.inject(FullDisk{1});
  const InjectedFault third = store.world.inject(FullDisk{2});
  CHECK(use_up_reserve(store, 0).starts_with("DISKFULL "));
  store.world.kill(0);
  store.run_for(3s);
  CHECK(store.ask(2, {"GET", "key"}).size() == 1000);
}

TEST_CASE("full disks: a write times out while its node waits for the disk") {
  ScriptedStore store(3);
  const InjectedFault stalled = store.world.inject(StalledDisk{0});
  // The others elect a leader. Then this node learns of the term, and cannot store it.
  InjectedFault cut = store.world.inject(Partition{0, 1});
  const InjectedFault other_cut = store.world.inject(Partition{0, 2});
  store.world.at(store.world.now() + 2s, [&cut] { cut.heal(); });
  CHECK(store.ask(0, {"SET", "key", "1"}) == "end_of_stream");
  store.run_for(4s);
  CHECK(store.ask(0, {"SET", "key", "2"}).starts_with("TRYAGAIN "));
}

TEST_CASE("full disks: a leader whose disk hangs hands over, and still serves its clients") {
  ScriptedStore store(3);
  const InjectedFault stalled = store.world.inject(StalledDisk{0});
  REQUIRE(store.ask(0, {"SET", "key", "1"}) == "OK");
  store.run_for(2s);
  CHECK(store.logs[0].contains("to lead, because its disk does not respond"));
  CHECK_FALSE(store.ask(0, {"INFO"}).contains("role:leader"));
  CHECK(store.ask(0, {"SET", "key", "2", "GET"}) == "1");
}

TEST_CASE("full disks: the log stops growing while snapshots hang") {
  StoreConfig config = small_reserve();
  config.request_timeout = 1s;
  const HostId slow = GENERATE(0U, 2U);
  ScriptedStore store(3, config);
  InjectedFault stalled = store.world.inject(StalledDisk{slow, "snapshots/*"});
  const std::uint64_t before = store.info_number(slow, "last_index");
  const std::string value(1 << 20, 'x');
  for (int write = 0; write < 9; ++write) {
    const std::string reply = store.ask(0, {"SET", "key", value});
    CHECK((reply == "OK" || slow == 0));
  }
  store.run_for(1s);
  CHECK(store.info_number(slow, "last_index") <= before + 6);
  stalled.heal();
  store.run_for(3s);
  CHECK(store.ask(0, {"SET", "key", "1"}) == "OK");
  store.run_for(1s);
  CHECK(store.info_number(2, "applied_index") == store.info_number(0, "last_index"));
}

}  // namespace piccolo::test
