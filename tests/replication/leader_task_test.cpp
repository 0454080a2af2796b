// When a leader task starts and ends, and what it can do meanwhile.

#include <deque>
#include <stdexcept>

#include "alarms.hpp"
#include "lab.hpp"
#include "restoring.hpp"

namespace piccolo::tally {
namespace {

using AlarmsLeader = replication::Leader<Alarms>;

// What one run of the leader task has seen.
struct Reign {
  ProcessId node = 0;
  std::uint64_t fence = 0;
  std::int64_t first_count = 0;  // of "a"
  TimePoint began;
  std::optional<Result<void>> end = std::nullopt;
};

// A group whose members all have the same leader task, and a record of its runs.
struct Realm final : FailureHandler {
  using Work = Task<Result<void>> (*)(AlarmsLeader&);

  Realm(std::size_t count, Work work) : lab(count) {
    for (ProcessId node = 0; node < count; ++node) {
      lab.nodes[node].failures = this;
      lab.nodes[node].leader_task = replication::LeaderTask<Alarms>(
          [this, node, work](Env&, AlarmsLeader& leader) { return rule(node, work, leader); });
    }
    lab.start_all<Alarms>();
  }

  Task<void> rule(ProcessId node, Work work, AlarmsLeader& leader) {
    reigns.push_back({node, leader.fence(), leader.state().query(Get{"a"}), lab.world.now()});
    Reign& reign = reigns.back();
    const Result<void> end = co_await work(leader);
    reign.end = end;
  }
  void failed(const std::exception_ptr& /*exception*/) noexcept override { ++exceptions; }

  std::deque<Reign> reigns;
  int exceptions = 0;
  Lab lab;
};

bool was_canceled(const Reign& reign) {
  return reign.end && *reign.end == failure(std::errc::operation_canceled);
}

Task<Result<void>> wait_for_deposal(AlarmsLeader& leader) {
  return leader.wait_until([](const Alarms&) { return false; });
}

// Keeps the count of "copy" equal to that of "a".
Task<Result<void>> copy_count(AlarmsLeader& leader) {
  const auto lag = [](const Alarms& state) {
    return state.query(Get{"a"}) - state.query(Get{"copy"});
  };
  const auto is_behind = [lag](const Alarms& state) { return lag(state) != 0; };
  for (;;) {
    const Result<void> waited = co_await leader.wait_until(is_behind);
    if (!waited) co_return waited;
    const Add add{"copy", lag(leader.state())};
    const Result<std::int64_t> copied = co_await leader.propose(add);
    if (!copied) co_return failure(copied.error());
    CHECK(leader.state().query(Get{"copy"}) == *copied);
  }
}

Task<Result<void>> throw_until_repaired(AlarmsLeader& leader) {
  if (leader.state().query(Get{"a"}) == 0) throw std::runtime_error("the task is broken");
  co_return Result<void>();
}

TEST_CASE("a leader task only starts on the leader, after it has applied its log") {
  Realm realm(3, &wait_for_deposal);
  Lab& lab = realm.lab;
  REQUIRE(realm.reigns.size() == 1);
  CHECK(realm.reigns[0].node == lab.leader());
  // The followers have not yet heard that the command is committed.
  REQUIRE(Caller<Alarms>(lab).propose(Add{"a", 1}));
  lab.world.terminate(lab.leader());
  lab.pass(3s);
  REQUIRE(realm.reigns.size() == 2);
  CHECK(realm.reigns[1].node == lab.leader());
  CHECK(realm.reigns[1].first_count == 1);

  CHECK(lab.send(Add{"a", 1}) == "2");
  for (const ProcessId node : {0U, 1U, 2U}) lab.world.terminate(node);
  lab.pass(1s);
  lab.start_all<Alarms>();
  REQUIRE(realm.reigns.size() == 3);
  CHECK(realm.reigns[2].first_count == 2);
  CHECK(!realm.reigns[2].end);
}

TEST_CASE("a leader task is canceled when its member is deposed, and the fence rises") {
  Realm realm(3, &wait_for_deposal);
  Lab& lab = realm.lab;
  Caller<Alarms> caller(lab);
  for (std::size_t round = 0; round < 4; ++round) {
    CAPTURE(round);
    const ProcessId old = lab.leader();
    if (round % 2 == 0) {
      REQUIRE(caller.let_lead((old + 1) % 3));
    } else {
      lab.world.inject(Clog{old}).heal_at(lab.world.now() + 4s);
    }
    lab.pass(3s);
    REQUIRE(realm.reigns.size() == round + 2);
    CHECK(was_canceled(realm.reigns[round]));
    CHECK(realm.reigns.back().node != old);
    CHECK(realm.reigns.back().fence > realm.reigns[round].fence);
    lab.pass(10s);
    CHECK(!realm.reigns.back().end);
  }
}

TEST_CASE("the fence rises over restores, even of the same backup") {
  Realm realm(1, &wait_for_deposal);
  Lab& lab = realm.lab;
  CHECK(lab.send(Add{"a", 5}) == "5");
  const std::string backup = Caller<Alarms>(lab).backup().value();
  for (int round = 0; round < 2; ++round) {
    lab.start<Alarms>(0);  // a term that the backup does not know
    restore<Alarms>(lab, backup, round == 1);
    lab.start<Alarms>(0);
    CHECK(realm.reigns.back().first_count == 5);
  }
  REQUIRE(realm.reigns.size() == 5);
  for (std::size_t next = 1; next < realm.reigns.size(); ++next)
    CHECK(realm.reigns[next].fence > realm.reigns[next - 1].fence);
}

TEST_CASE("a leader task waits for commands and timers, and proposes even after a long pause") {
  Realm realm(3, &copy_count);
  Lab& lab = realm.lab;
  for (Lab::Node& node : lab.nodes) node.options.session_timeout = 5s;
  lab.start_all<Alarms>();
  CHECK(lab.send(Add{"a", 2}) == "2");
  lab.pass(100ms);
  CHECK(lab.send(Get{"copy"}) == "2");
  CHECK(Caller<Alarms>(lab).propose(Arm{"a", 10s}));
  lab.pass(9s);
  CHECK(lab.status(0).sessions == 0);
  lab.pass(2s);
  CHECK(lab.send(Get{"copy"}) == "3");
  CHECK(lab.status(0).commands == 4);
  CHECK(!realm.reigns.back().end);
}

TEST_CASE("a proposal that cannot be committed is canceled, and the next leader task takes over") {
  Realm realm(3, &copy_count);
  Lab& lab = realm.lab;
  const ProcessId old = lab.leader();
  Caller<Alarms> caller(lab);
  caller.begin(caller.client().propose(Add{"a", 2}, 10s));
  while (lab.state<Alarms>(old).counts.empty()) lab.pass(100us);
  lab.world.inject(Clog{old}).heal_at(lab.world.now() + 4s);
  lab.pass(15s);
  REQUIRE(realm.reigns.size() == 2);
  CHECK(was_canceled(realm.reigns[0]));
  CHECK(lab.state<Alarms>(old).query(Get{"copy"}) == 2);
  CHECK(lab.status(old).commands == 2);
}

TEST_CASE("a leader task starts again after an exception, but not after it has returned") {
  Realm realm(1, &throw_until_repaired);
  Lab& lab = realm.lab;
  REQUIRE(realm.reigns.size() >= 3);
  CHECK(realm.reigns[1].began - realm.reigns[0].began >= lab.nodes[0].options.leader_timeout);
  CHECK(realm.reigns[1].fence == realm.reigns[0].fence);
  CHECK(lab.nodes[0].log.text.contains("Starting the leader task again"));
  CHECK(lab.send(Add{"a", 1}) == "1");
  lab.pass(10s);
  const std::size_t runs = realm.reigns.size();
  CHECK(std::cmp_equal(realm.exceptions + 1, runs));
  CHECK(realm.reigns.back().end);
  lab.start<Alarms>(0);
  CHECK(realm.reigns.size() == runs + 1);
}

TEST_CASE("a member that stops ends its leader task") {
  for (const std::size_t count : {1U, 3U}) {
    CAPTURE(count);
    Realm realm(count, &wait_for_deposal);
    const ProcessId leader = realm.lab.leader();
    realm.lab.stop(leader);
    CHECK(words(realm.lab.nodes[leader].outcome) == "done");
    CHECK(was_canceled(realm.reigns.at(0)));
    CHECK(realm.reigns.size() == (count == 1 ? 1U : 2U));
  }
}

}  // namespace
}  // namespace piccolo::tally
