// Timers run once, at the same place on all members, and never early.

#include "alarms.hpp"
#include "command/group_status.hpp"
#include "lab.hpp"

namespace piccolo::tally {
namespace {

// It has the names of timers and watches, as a struct from before they existed could.
struct WatchAsData : Get {
  static constexpr bool watch = true;
};
// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): it replaces parts of `Tally`
struct TimersAsData : Tally {
  using Queries = std::tuple<WatchAsData>;
  std::vector<int> timers;
  int next_timer = 0;
  auto fields() { return std::tie(counts, timers, next_timer); }
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

// Returns the place of the only ring, which must be the same on all members.
template <class M = Alarms>
Position only_ring(const Lab& lab) {
  const M& first = lab.state<M>(0);
  REQUIRE(first.rings.size() == 1);
  for (ProcessId node = 0; node < lab.nodes.size(); ++node) {
    CHECK(lab.state<M>(node) == first);
    CHECK(!lab.status(node).has_diverged);
  }
  return first.rings.front();
}

bool writes_nothing(Lab& lab) {
  lab.pass(5s);  // for the last comparison of the states
  const std::uint64_t before = lab.status(0).commit_index;
  lab.pass(20s);
  return lab.status(0).commit_index == before;
}

TEST_CASE("a timer runs once, on time, and at the same place on all members") {
  Lab lab(3);
  lab.start_all<Alarms>();
  Caller<Alarms> caller(lab);
  const Duration deadline = caller.propose(Arm{"a", 2200ms}).value();
  lab.pass(2100ms);
  CHECK(lab.state<Alarms>(lab.leader()).rings.empty());
  lab.pass(5s);
  const Position ring = only_ring(lab);
  CHECK(ring.index == 2);
  CHECK(ring.elapsed >= deadline);
  CHECK(ring.elapsed < deadline + 50ms);
  CHECK(words(caller.propose(Add{"a", 10})) == "11");
  CHECK(caller.wait(caller.client().read(Where{}, 5s)).value().index == 3);
  CHECK(lab.status(0).commands == 2);
}

TEST_CASE("a timer that is due runs before the next command") {
  Lab lab(1);
  lab.start<Alarms>(0);
  Caller<Alarms> caller(lab);
  REQUIRE(caller.propose(Arm{"a", 0s}));
  CHECK(words(caller.propose(Add{"a", 10})) == "11");
  // Most of these commands share an entry.
  for (int each = 0; each < 10; ++each) caller.begin(caller.client().propose(Arm{"b", 0s}, 1s));
  lab.pass(1s);
  CHECK(lab.send(Get{"b"}) == "10");
}

TEST_CASE("a timer survives restarts and snapshots, and does not run again after them") {
  for (const bool has_snapshots : {false, true}) {
    CAPTURE(has_snapshots);
    Lab lab(3);
    if (has_snapshots) {
      for (Lab::Node& node : lab.nodes) node.options.log_bytes = 256;
    }
    lab.start_all<Alarms>();
    Caller<Alarms> caller(lab);
    const Duration deadline = caller.propose(Arm{"a", 20s}).value();
    lab.wipe(2);
    lab.pass(5s);
    lab.start_all<Alarms>();
    CHECK((lab.status(2).snapshot_bytes > 0) == has_snapshots);
    CHECK(lab.state<Alarms>(2).next_timer() == deadline);
    lab.pass(20s);
    const Position ring = only_ring(lab);
    CHECK(ring.elapsed >= deadline);

    for (int round = 0; round < 10; ++round) REQUIRE(caller.propose(Add{"b", 1}));
    lab.start_all<Alarms>();
    CHECK(only_ring(lab) == ring);
    CHECK(caller.wait(caller.client().read(Where{}, 5s)).value().index == ring.index + 10);
  }
}

TEST_CASE("wrong wall clocks make a timer neither early nor late") {
  for (const Duration step : {24h, -24h}) {
    Lab lab(3);
    lab.start_all<Alarms>();
    Caller<Alarms> caller(lab);
    REQUIRE(caller.propose(Arm{"a", 10s}));
    for (const HostId host : {0U, 1U, 2U}) lab.world.inject(ClockStep{host, step});
    lab.pass(9800ms);
    CHECK(lab.state<Alarms>(lab.leader()).rings.empty());
    lab.pass(500ms);
    only_ring(lab);
  }
}

TEST_CASE("an outage of the whole group does not count for a timer") {
  Lab lab(3);
  lab.start_all<Alarms>();
  Caller<Alarms> caller(lab);
  REQUIRE(caller.propose(Arm{"a", 10s}));
  lab.pass(4s);
  for (const ProcessId node : {0U, 1U, 2U}) lab.world.terminate(node);
  lab.pass(100s);
  lab.start_all<Alarms>();  // it takes 3 s
  lab.pass(2800ms);
  CHECK(lab.state<Alarms>(lab.leader()).rings.empty());
  lab.pass(3s);  // too little if the 4 s before the outage were lost
  only_ring(lab);
}

TEST_CASE("repeated failovers do not postpone a timer forever") {
  Lab lab(3);
  lab.start_all<Alarms>();
  const TimePoint began = lab.world.now();
  REQUIRE(Caller<Alarms>(lab).propose(Arm{"a", 5s}));
  int failovers = 0;
  for (ProcessId leader = lab.leader(); lab.state<Alarms>(leader).rings.empty(); ++failovers) {
    REQUIRE(failovers < 15);
    lab.world.terminate(leader);
    lab.pass(10ms);
    const ProcessId next = lab.leader();
    lab.world.start(std::exchange(leader, next));
    lab.pass(800ms);
  }
  CHECK(failovers >= 3);
  CHECK(lab.world.now() - began >= 5s);
  lab.pass(3s);
  only_ring(lab);
}

TEST_CASE("an idle group only writes while a timer is pending") {
  Lab lab(3);
  lab.start_all<Alarms>();
  Caller<Alarms> caller(lab);
  CHECK(writes_nothing(lab));
  REQUIRE(caller.propose(Arm{"a", 30s}));
  const std::uint64_t armed = lab.status(0).commit_index;
  lab.pass(31s);
  only_ring(lab);
  // There is one entry for each `leader_timeout`.
  CHECK(lab.status(0).commit_index - armed >= 50);
  CHECK(lab.status(0).commit_index - armed <= 70);
  CHECK(writes_nothing(lab));
}

TEST_CASE("no timer runs in the old format, and the log and the status say so") {
  Lab lab(3);
  lab.start_all<Alarms>(old_format);
  for (const ProcessId node : {0U, 1U}) lab.start<Alarms>(node);
  Caller<Alarms> caller(lab);
  REQUIRE(caller.let_lead(0));
  REQUIRE(caller.propose(Arm{"a", 1s}));
  CHECK(writes_nothing(lab));
  CHECK(words(caller.propose(Add{"a", 0})) == "0");
  CHECK(lab.nodes[0].log.text.contains("No timer runs until the group uses format 2, and n"));
  CHECK(lab.status(0).are_timers_stopped);
  CHECK(lab.status(0).held_back == "n3:7001 was built with an earlier Piccolo");
  replication::detail::GroupStatus group("Tally");
  for (const ProcessId node : {0U, 1U, 2U}) group.add(lab.client_addresses[node], lab.status(node));
  CHECK(group.remarks().contains("no timer runs until the group uses format 2\n"));
  CHECK(group.json().contains("\"timers_stopped\": true"));
  CHECK(group.is_healthy());

  lab.start<Alarms>(2);
  lab.pass(2s);
  CHECK(!lab.status(0).are_timers_stopped);
  CHECK(only_ring(lab).elapsed >= 1s);
}

TEST_CASE("the timers of a new version begin when all members have it") {
  Lab lab(3);
  lab.start_all<MuteAlarms>();
  Caller<MuteAlarms> caller(lab);
  REQUIRE(caller.propose(Arm{"a", 1s}));
  for (const ProcessId node : {0U, 1U}) lab.start<LateAlarms>(node);
  REQUIRE(caller.let_lead(0));
  CHECK(writes_nothing(lab));
  CHECK(words(caller.propose(Add{"a", 0})) == "0");
  CHECK(lab.status(2).problem == "");
  lab.start<LateAlarms>(2);
  CHECK(lab.status(0).version == 2);
  only_ring<LateAlarms>(lab);
}

TEST_CASE("a struct gets no timers or watches through the names of its members") {
  using replication::detail::MachineOf;
  const replication::detail::MachineType data = MachineOf<TimersAsData>::type();
  CHECK(data.timers_since == 0);
  CHECK(!data.requests.back().is_watch);
}

}  // namespace
}  // namespace piccolo::tally
