// The checks of the store's world about leases, locks, quotas and replies can fail.

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "catch.hpp"
#include "piccolo/node/store/entry_header.hpp"
#include "piccolo/node/world/store_world.hpp"
#include "piccolo/sim/run_world.hpp"
#include "piccolo/sim/scenario.hpp"
#include "store/locks.hpp"
#include "store/reference/expected_reply.hpp"
#include "store/workload/key_scan.hpp"

namespace piccolo::test {
namespace {

store::ReplyValue parsed_reply(std::string_view bytes) {
  store::ReplyValue reply;
  REQUIRE(store::parse_reply(bytes, reply).value_or(0) == bytes.size());
  return reply;
}

// A new user acquires the lock with a script, and gets this fencing number at once.
std::string acquire_lock(sim::SharedLock& lock, std::int64_t at_ms, std::int64_t fence) {
  const TimePoint now(std::chrono::milliseconds{at_ms});
  sim::LockUser user(lock, "c" + std::to_string(at_ms));
  Draws draws(1);
  while (user.next_request(draws, now)[0] != "EVAL") continue;
  return user.take(parsed_reply(sim::resp_integer(fence)), now);
}

// Commits entries at time 0, without any node.
class HandMadeLog {
 public:
  explicit HandMadeLog(sim::Simulation& sim) : replicas_(sim, 0), workload(sim, replicas_, {}) {}

  void commit(const store::EntryHeader& header, std::initializer_list<std::string_view> words) {
    std::string request;
    if (words.size() > 0) store::append_request(request, words);
    workload.announce(request, {sim::CommandWords(words.begin(), words.end())});
    std::string bytes;
    store::append_entry_header(bytes, header);
    raft::Entry entry;
    entry.term = 1;
    entry.kind = raft::Entry::Kind::command;
    entry.data = std::make_shared<const std::string>(bytes + request);
    sim::ConsensusLedger& ledger = workload.ledger;
    REQUIRE(ledger.commit(ledger.append(ledger.committed(ledger.commit_index()), entry), 1));
  }

 private:
  sim::StoreReplicas replicas_;

 public:
  sim::StoreWorkload workload;
};

std::string invariant_failed_by(const std::function<void(HandMadeLog&)>& story) {
  sim::WorldDescription world = sim::store_world();
  world.duration = std::chrono::milliseconds(1);
  world.faults = FaultSet::none();
  world.build = [&story](sim::Simulation& sim) {
    sim.add_node(sim.add_host("n1"), "n1", [](Env&) -> Task<void> { co_return; });
    sim.world().at(TimePoint(), [&story, &log = sim.keep<HandMadeLog>(sim)] { story(log); });
  };
  const sim::RunResult result = sim::run_world(world, sim::Scenario(world), 1);
  return result.violation ? result.violation->invariant : "none";
}

}  // namespace

TEST_CASE("a second holder of a lock, and a fencing number that does not rise, are found") {
  sim::SharedLock lock;
  lock.lease = std::chrono::milliseconds(100);
  CHECK(acquire_lock(lock, 0, 5).empty());
  CHECK(acquire_lock(lock, 99, 6).contains("lasts for another 1ms"));
  CHECK(acquire_lock(lock, 100, 7).empty());
  CHECK(acquire_lock(lock, 300, 7).contains("fencing number 7"));
}

TEST_CASE("a key that expires before its time is found") {
  const auto tick_after = [](std::int64_t elapsed_ms) {
    return invariant_failed_by([elapsed_ms](HandMadeLog& log) {
      log.commit({}, {"SET", "a", "1", "PX", "100"});
      log.commit({.elapsed_ms = elapsed_ms}, {});
    });
  };
  CHECK(tick_after(100) == "none");
  CHECK(tick_after(101) == "expiry");
}

TEST_CASE("a quota that nobody has configured is found") {
  CHECK(invariant_failed_by([](HandMadeLog& log) { log.commit({.quota_bytes = 1}, {}); }) ==
        "quota");
}

TEST_CASE("a scan that misses or invents a key is found") {
  const auto story = [](HandMadeLog& log) {
    log.commit({}, {"SET", "count", "1"});
    const auto complaint_about = [&log](const std::vector<std::string>& keys) {
      sim::KeyScan scan(log.workload);
      Draws draws(1);
      while (std::ranges::count(scan.next_request(draws), "MATCH") > 0) continue;
      return scan.take(parsed_reply(sim::resp_array({sim::resp_bulk("0"), sim::resp_array(keys)})));
    };
    CHECK(complaint_about({sim::resp_bulk("count")}).empty());
    CHECK(complaint_about({}).contains("misses the key `count`"));
    CHECK(complaint_about({sim::resp_bulk("b")}).contains("does not match or exist"));
  };
  CHECK(invariant_failed_by(story) == "none");
}

TEST_CASE("an expected reply allows only what it says") {
  const std::string a = sim::resp_bulk("a\r\n");
  const std::string b = sim::resp_bulk("b");
  const auto matches = [](const std::string& reply, const std::string& expected) {
    return sim::reply_matches(sim::resp_array({reply, ":1\r\n"}),
                              sim::resp_array({expected, ":1\r\n"}), false);
  };
  CHECK(matches(":5\r\n", sim::any_integer(1, 5)));
  CHECK_FALSE(matches(":6\r\n", sim::any_integer(1, 5)));
  CHECK_FALSE(matches(":0\r\n", sim::any_integer(1, 5)));
  CHECK(matches("-ERR halfway\r\n", sim::any_error_with("half")));
  CHECK_FALSE(matches("+halfway\r\n", sim::any_error_with("half")));
  CHECK(matches(sim::resp_array({b, a}), sim::any_order_of({a, b})));
  CHECK_FALSE(matches(sim::resp_array({b, b}), sim::any_order_of({a, b})));
  CHECK(matches(b, sim::any_one_of({a, b})));
  CHECK_FALSE(matches(b, sim::any_one_of({a})));
  CHECK_FALSE(matches("-ERR too many long values\r\n", a));
  CHECK_FALSE(matches("-ERR\r\n", sim::any_reply));
}

}  // namespace piccolo::test
