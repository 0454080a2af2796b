// A watch waits at the leader until the state can answer it.

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "alarms.hpp"
#include "lab.hpp"

namespace piccolo::tally {
namespace {

auto& begin_watch(Caller<Alarms>& caller, const std::string& key, std::int64_t count,
                  Duration timeout = 10min) {
  return caller.begin(caller.client().read(AtLeast{key, count}, timeout));
}

TEST_CASE("a watch is answered at once, or as soon as the state can answer it") {
  Lab lab(3);
  lab.start_all<Alarms>();
  Caller<Alarms> caller(lab);
  REQUIRE(caller.propose(Add{"a", 1}));
  const auto& ready = begin_watch(caller, "a", 1);
  const auto& waiting = begin_watch(caller, "a", 3);
  const auto& same = begin_watch(caller, "a", 3);
  lab.pass(100ms);
  REQUIRE(ready.is_done);
  CHECK(words(ready.result) == "1");
  CHECK(lab.status(lab.leader()).watches == 2);
  CHECK(lab.metrics(lab.leader()).contains("\nreplication_watches 2\n"));

  REQUIRE(caller.propose(Add{"a", 1}));
  lab.pass(30s);  // the client asks several times
  CHECK(!waiting.is_done);
  REQUIRE(caller.propose(Add{"a", 5}));
  lab.pass(100ms);
  REQUIRE((waiting.is_done && same.is_done));
  CHECK(words(waiting.result) == "7");
  CHECK(words(same.result) == "7");
  CHECK(lab.status(lab.leader()).watches == 0);
}

struct KeysAfter {
  static constexpr std::string_view name = "KeysAfter";
  static constexpr replication::Watch watch{};
  using Reply = std::string;
  std::size_t count = 0;
  auto fields() { return std::tie(count); }
};

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): it replaces the queries
struct KeyList : Tally {
  using Queries = std::tuple<KeysAfter>;
  bool can_answer(const KeysAfter& wanted) const { return counts.size() > wanted.count; }
  std::string query(const KeysAfter& /*wanted*/) const {
    ++queries;
    return counts.rbegin()->first;
  }
  static inline int queries = 0;
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

TEST_CASE("a large reply to a watch is fetched by a read, which the server limits") {
  Lab lab(1);
  lab.start<KeyList>(0);
  KeyList::queries = 0;
  Caller<KeyList> caller(lab);
  const auto& waiting = caller.begin(caller.client().read(KeysAfter{0}, 1min));
  lab.pass(1s);
  const std::string key(100'000, 'k');
  REQUIRE(caller.propose(Add{key, 1}));
  CHECK(caller.wait(waiting) == key);
  CHECK(caller.wait(caller.client().read(KeysAfter{0}, 1min)) == key);
  CHECK(KeyList::queries == 4);  // for each poll, and for each read
}

TEST_CASE("a timer answers a watch") {
  Lab lab(1);
  lab.start<Alarms>(0);
  Caller<Alarms> caller(lab);
  const auto& waiting = begin_watch(caller, "a", 1);
  REQUIRE(caller.propose(Arm{"a", 1s}));
  lab.pass(1100ms);
  REQUIRE(waiting.is_done);
  CHECK(words(waiting.result) == "1");
}

TEST_CASE("a watch follows the leader, and misses no change during a failover") {
  enum class How : std::uint8_t { transfer, crash, silence };
  for (const How how : {How::transfer, How::crash, How::silence}) {
    CAPTURE(how);
    Lab lab(3);
    lab.start_all<Alarms>();
    Caller<Alarms> caller(lab);
    REQUIRE(caller.let_lead(0));
    const auto& waiting = begin_watch(caller, "a", 1);
    lab.pass(100ms);
    REQUIRE(lab.status(0).watches == 1);
    if (how == How::transfer) REQUIRE(caller.let_lead(1));
    if (how == How::crash) lab.world.terminate(0);
    if (how == How::silence) lab.world.inject(Clog{0}).detach();
    REQUIRE(Caller<Alarms>(lab).propose(Add{"a", 4}));
    lab.pass(how == How::silence ? 15s : 1s);
    REQUIRE(waiting.is_done);
    CHECK(words(waiting.result) == "4");
    if (how != How::crash) CHECK(lab.status(0).watches == 0);
  }
}

TEST_CASE("a watch ends with no_change at its timeout, unless no member leads") {
  Lab lab(3);
  lab.start_all<Alarms>();
  Caller<Alarms> caller(lab);
  for (const Duration timeout : {200ms, 3000ms, 30'000ms}) {
    CAPTURE(timeout.count());
    const TimePoint began = lab.world.now();
    CHECK(words(caller.wait(begin_watch(caller, "a", 1, timeout))) == words(Error::no_change));
    CHECK(lab.world.now() - began >= timeout);
    CHECK(lab.world.now() - began < timeout + 50ms);
    lab.pass(100ms);
    CHECK(lab.status(lab.leader()).watches == 0);
  }
  const auto& orphaned = begin_watch(caller, "a", 1, 30s);
  lab.pass(10s);
  for (const ProcessId node : {0U, 1U, 2U}) lab.world.terminate(node);
  CHECK(words(caller.wait(orphaned)) == words(Error::no_leader));
}

TEST_CASE("a watch frees its place when it is canceled, or when its client ends") {
  Lab lab(1);
  lab.start<Alarms>(0);
  {
    Caller<Alarms> caller(lab);
    auto& canceled = begin_watch(caller, "a", 1);
    const auto& same = begin_watch(caller, "a", 1);
    begin_watch(caller, "b", 1);
    lab.pass(100ms);
    REQUIRE(lab.status(0).watches == 3);
    canceled.is_canceled = true;
    lab.pass(100ms);
    REQUIRE(canceled.is_done);
    CHECK(canceled.result == failure(std::errc::operation_canceled));
    CHECK(lab.status(0).watches == 2);
    REQUIRE(caller.propose(Add{"a", 1}));
    CHECK(words(caller.wait(same)) == "1");
    CHECK(lab.status(0).watches == 1);
  }
  lab.pass(100ms);
  CHECK(lab.status(0).watches == 0);
}

TEST_CASE("watches beyond watches_max try again, while commands and queries still work") {
  Lab lab(1);
  lab.nodes[0].options.watches_max = 2;
  lab.start<Alarms>(0);
  Caller<Alarms> caller(lab);
  const auto& first = begin_watch(caller, "a", 1);
  begin_watch(caller, "b", 1);
  lab.pass(100ms);
  CHECK(words(caller.wait(begin_watch(caller, "c", 1, 500ms))) == words(Error::overloaded));
  CHECK(lab.nodes[0].log.count("see `watches_max`") == 1);
  CHECK(words(caller.wait(begin_watch(caller, "c", 0))) == "0");  // it needs no place
  const auto& patient = begin_watch(caller, "c", 1);
  lab.pass(100ms);
  CHECK(lab.status(0).watches == 2);
  CHECK(words(caller.propose(Add{"a", 1})) == "1");
  CHECK(words(caller.wait(first)) == "1");
  lab.pass(500ms);
  CHECK(lab.status(0).watches == 2);
  CHECK(words(caller.propose(Add{"c", 3})) == "3");
  CHECK(words(caller.wait(patient)) == "3");
}

// An empty item takes one byte in a message, and 2 KiB in memory.
struct WideWatch {
  static constexpr std::string_view name = "WideWatch";
  static constexpr replication::Watch watch{};
  using Reply = std::size_t;
  std::size_t keys = 0;
  std::vector<std::optional<std::array<std::array<std::string, 8>, 8>>> items;
  auto fields() { return std::tie(keys, items); }
};

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): it replaces the queries
struct WidelyWatched : Tally {
  using Queries = std::tuple<WideWatch>;
  bool can_answer(const WideWatch& wanted) const { return counts.size() >= wanted.keys; }
  std::size_t query(const WideWatch& /*wanted*/) const { return counts.size(); }
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

TEST_CASE("the decoded queries of waiting watches have a limit, and equal ones count once") {
  Lab lab(1);
  lab.start<WidelyWatched>(0);
  Caller<WidelyWatched> caller(lab);
  // Each of these takes 90 MiB when it is decoded, so two different ones fit.
  const auto begin_wide = [&](std::size_t keys, Duration timeout) -> auto& {
    WideWatch wide{keys, {}};
    wide.items.resize(46'000);
    return caller.begin(caller.client().read(wide, timeout));
  };
  const auto& first = begin_wide(1, 1min);
  begin_wide(5, 1min);
  lab.pass(500ms);
  REQUIRE(lab.status(0).watches == 2);
  CHECK(words(caller.wait(begin_wide(6, 200ms))) == words(Error::overloaded));
  begin_wide(5, 1min);
  caller.begin(caller.client().read(WideWatch{7, {}}, 1min));
  lab.pass(500ms);
  CHECK(lab.status(0).watches == 4);

  REQUIRE(caller.propose(Add{"a", 1}));
  CHECK(words(caller.wait(first)) == "1");
  begin_wide(6, 1min);  // the first one has made room
  lab.pass(500ms);
  CHECK(lab.status(0).watches == 4);
}

TEST_CASE("thousands of watches do not lock out the commands of the same client") {
  Lab lab(1);
  lab.start<Alarms>(0);
  Caller<Alarms> caller(lab);
  for (int count = 1; count <= 2000; ++count) begin_watch(caller, "a", count);
  lab.pass(500ms);
  CHECK(lab.status(0).watches == 2000);
  CHECK(words(caller.propose(Add{"a", 1500}, 200ms)) == "1500");
  lab.pass(200ms);
  CHECK(lab.status(0).watches == 500);
}

TEST_CASE("a query gets the context of the last applied entry") {
  Lab lab(3);
  lab.start_all<Alarms>();
  Caller<Alarms> caller(lab);
  REQUIRE(caller.propose(Add{"a", 1}));
  const Duration armed = caller.propose(Arm{"a", 1h}).value() - 1h;
  CHECK(caller.wait(caller.client().read(Where{}, 5s)).value() == Position{2, armed});
  lab.pass(10s);  // the pending timer makes the leader log the time
  const Position later = caller.wait(caller.client().read(Where{}, 5s)).value();
  CHECK(later.index == 2);
  CHECK(later.elapsed > armed + 9s);
}

}  // namespace
}  // namespace piccolo::tally
