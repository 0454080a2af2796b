// The world names each kind of mistake in timers, watches and leader tasks.
//
// The check `leader tasks` is missing here. It only looks at the fence, which the library chooses.

#include <stdexcept>

#include "alarms.hpp"
#include "catch.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/replication/world.hpp"
#include "sanitized.hpp"

namespace piccolo::tally {
namespace {

enum class Slip : std::uint8_t {
  hidden_deadline,
  early_ring,
  idle_timer,
  kept_deadline,
  fickle_condition,
  passing_condition,
  unsaved_condition
};
Slip slip = Slip::hidden_deadline;

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): each replaces parts of `Alarms`
struct SloppyAlarms : Alarms {
  // These two are missing from both `fields()` and `operator==`.
  mutable bool toggle = false;
  std::map<std::string, std::int64_t> unsaved_counts;

  using Alarms::apply;
  std::int64_t apply(const Add& add) {
    unsaved_counts[add.key] += add.amount;
    return Alarms::apply(add);
  }
  std::optional<Duration> next_timer() const {
    return slip == Slip::hidden_deadline ? std::nullopt : Alarms::next_timer();
  }
  void on_timer(replication::Context context) {
    if (slip == Slip::idle_timer) return;
    if (slip == Slip::early_ring) context.elapsed += std::chrono::milliseconds(1);
    if (slip != Slip::kept_deadline) {
      Alarms::on_timer(context);
    } else if (next_timer().value_or(Duration::max()) <= context.elapsed) {
      ++counts["rings"];
    }
  }
  bool can_answer(const AtLeast& wanted) const {
    if (slip == Slip::fickle_condition) return toggle = !toggle;
    if (slip == Slip::passing_condition) return query(wanted) == wanted.count;
    if (slip != Slip::unsaved_condition) return Alarms::can_answer(wanted);
    return unsaved_counts.contains(wanted.key) && unsaved_counts.at(wanted.key) >= wanted.count;
  }
};

struct Glimpse : AtLeast {
  static constexpr replication::Watch watch{.may_miss = true};
};

struct GlimpsedAlarms : SloppyAlarms {
  using Queries = std::tuple<Get, Glimpse>;
};

// Its timers lack `since`.
struct HastyAlarms : Alarms {
  static constexpr int version = 2;
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

template <class M>
replication::Request<M> alarm_requests(Draws& draws, const M& latest) {
  using std::chrono::milliseconds;
  const std::string key = any_key(draws);
  if (draws.chance(1, 4))
    return AtLeast{key, latest.query(Get{key}) + static_cast<std::int64_t>(draws.below(2))};
  if (draws.chance(1, 4))
    return Arm{key + "!", draws.between(Duration(milliseconds(10)), Duration(milliseconds(300)))};
  return Add{key, 1};
}

constexpr auto any_alarms = [](const MuteAlarms&) { return true; };

constexpr int liveness_exit_code = 3;

void expect_report(const sim::WorldDescription& world,
                   std::initializer_list<std::string_view> parts, int exit_code = 1) {
  const sim::CheckResult result =
      sim::check(world, 60, {"--jobs", "1", "--shard", "none", "--max-failures", "1"});
  INFO(result.report());
  CHECK(result.exit_code() == exit_code);
  for (const std::string_view part : parts) CHECK(result.report().contains(part));
}

sim::WorldDescription sloppy_world(Slip chosen) {
  slip = chosen;
  return replication::world<SloppyAlarms>(&alarm_requests<SloppyAlarms>, any_alarms);
}

sim::WorldDescription glimpsed_world(Slip chosen) {
  slip = chosen;
  const auto workload = [](Draws& draws,
                           const GlimpsedAlarms& latest) -> replication::Request<GlimpsedAlarms> {
    const std::string key = any_key(draws);
    if (draws.chance(1, 4)) return Glimpse{{key, latest.query(Get{key}) + 1}};
    if (draws.chance(1, 4)) return Arm{key, std::chrono::milliseconds(100)};
    return Add{key, 1};
  };
  return replication::world<GlimpsedAlarms>(workload, any_alarms);
}

using AlarmsTask = Task<void> (*)(Env&, replication::Leader<Alarms>&);

sim::WorldDescription world_with_task(AlarmsTask task) {
  return replication::world<Alarms>(&alarm_requests<Alarms>, any_alarms,
                                    replication::Extras<Alarms>{.leader_task = task});
}

// It records how often the alarms have rung.
Task<void> count_rings(Env& /*env*/, replication::Leader<Alarms>& leader) {
  const auto is_behind = [](const Alarms& state) {
    return std::cmp_less(state.query(Get{"rings"}), state.rings.size());
  };
  const Add add{"rings", 1};
  for (;;) {
    const Result<void> waited = co_await leader.wait_until(is_behind);
    if (!waited) co_return;
    const Result<std::int64_t> added = co_await leader.propose(add);
    if (!added) co_return;
  }
}

Task<void> sleep_for_a_day(Env& env) { co_await env.clock.sleep_for(std::chrono::hours(24)); }

// Its grace period is far too long.
Task<void> outstay(Env& env, replication::Leader<Alarms>& /*leader*/) {
  co_await with_grace(env.clock, std::chrono::hours(24), sleep_for_a_day(env));
}

Task<void> throw_at_first_ring(Env& /*env*/, replication::Leader<Alarms>& leader) {
  const auto has_rung = [](const Alarms& state) { return !state.rings.empty(); };
  const Result<void> waited = co_await leader.wait_until(has_rung);
  if (waited) throw std::out_of_range("no such subscriber");
}

TEST_CASE("correct timers, watches and leader tasks pass, also in an upgrade") {
  const sim::CheckResult result = sim::check(
      world_with_task(&count_rings), test::sanitized ? 4 : 10, {"--jobs", "1", "--shard", "none"});
  INFO(result.report());
  CHECK(result);
  for (const std::string check : {"timers", "watches", "leader tasks"})
    CHECK(result.report().contains("check `" + check + "`: evaluated"));
  const auto upgrade = replication::upgrade_world<MuteAlarms, LateAlarms>(
      &alarm_requests<MuteAlarms>, &alarm_requests<LateAlarms>, any_alarms);
  CHECK(sim::check(upgrade, test::sanitized ? 4 : 10, {"--jobs", "1", "--shard", "none"}));
}

TEST_CASE("a timer that is lost, early or repeated is found") {
  expect_report(sloppy_world(Slip::hidden_deadline),
                {"failed `timers`", "`next_timer` returns nothing", "at a later time"});
  expect_report(sloppy_world(Slip::early_ring), {"failed `timers`", "just before that time"});
  expect_report(sloppy_world(Slip::idle_timer), {"failed `timers`", "would repeat forever"});
}

TEST_CASE("a timer that changes the state but keeps its deadline is found") {
  expect_report(sloppy_world(Slip::kept_deadline), {"failed `timers run`", "the timer for "},
                liveness_exit_code);
}

TEST_CASE("new timers without their since are found") {
  expect_report(replication::upgrade_world<MuteAlarms, HastyAlarms>(
                    &alarm_requests<MuteAlarms>, &alarm_requests<HastyAlarms>, any_alarms),
                {"failed `upgrade keeps the state`", "timers{.since = 2};"});
}

TEST_CASE("a can_answer that depends on more than the saved state is found") {
  expect_report(glimpsed_world(Slip::fickle_condition),
                {"failed `watches`", "`AtLeast", "although `can_answer` is false"});
  expect_report(sloppy_world(Slip::unsaved_condition),
                {"failed `watches are answered`", "`AtLeast", "is still waiting"},
                liveness_exit_code);
}

TEST_CASE("a can_answer that becomes false again is found, unless the watch may miss a state") {
  expect_report(sloppy_world(Slip::passing_condition),
                {"failed `watches`", "`AtLeast", "is false again", "may_miss"});
  CHECK(sim::check(glimpsed_world(Slip::passing_condition), 4, {"--jobs", "1", "--shard", "none"}));
}

TEST_CASE("a leader task that does not end when it is canceled is found") {
  // Only a run with a failover has two tasks. In the others, the leader cannot stop at the end.
  const sim::CheckResult result =
      sim::check(world_with_task(&outstay), 12,
                 {"--faults", "partition", "--nodes", "3", "--administrators", "0", "--divergence",
                  "0", "--keep-going", "--jobs", "1", "--shard", "none"});
  INFO(result.report());
  CHECK(result.exit_code() == liveness_exit_code);
  CHECK(result.report().contains("failed `one leader task runs`"));
  CHECK(result.report().contains("a task must return when"));
}

TEST_CASE("a sole voter whose vote is written slowly runs its leader task") {
  // A snapshot must end while the vote is written, which happens in few seeds.
  const sim::CheckResult result =
      sim::check(world_with_task(&count_rings), test::sanitized ? 4 : 100,
                 {"--nodes",          "2",
                  "--administrators", "1",
                  "--restores",       "0",
                  "--divergence",     "0",
                  "--audits",         "0",
                  "--clients",        "2",
                  "--duration",       "10s",
                  "--fault",          "0s slow the disk of n1 by 15ms for 10s in files vote",
                  "--fault",          "0s slow the disk of n2 by 15ms for 10s in files vote",
                  "--jobs",           "1",
                  "--shard",          "none"});
  INFO(result.report());
  CHECK(result);
}

TEST_CASE("an exception in a leader task is found") {
  expect_report(world_with_task(&throw_at_first_ring),
                {"failed `exception`", "no such subscriber"});
}

}  // namespace
}  // namespace piccolo::tally
