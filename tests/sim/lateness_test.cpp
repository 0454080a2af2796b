// A simulated process can be late, as a busy event loop is.

#include <algorithm>
#include <string>

#include "catch.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/core/yield.hpp"
#include "piccolo/sim/check.hpp"
#include "piccolo/sim/detail/shrink.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "toy.hpp"

namespace piccolo::test::lateness {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t seeds = 40;

// A transfer is open only while its task is ready, because it never has to wait.
struct Books {
  bool is_open = false;
  bool was_seen_open = false;
  bool was_left_open = false;
};

Task<void> audit(Env& env, Books& books) {
  for (;;) {
    const Result<void> slept = co_await env.clock.sleep_for(env.random.between(1ms, 3ms));
    if (!slept) co_return;
    books.was_seen_open |= books.is_open;
  }
}

Task<void> transfer(Env& env, Books& books) {
  books.was_left_open |= books.is_open;
  books.is_open = false;
  Scope scope(env.executor);
  scope.spawn(audit(env, books));
  for (Result<void> slept; slept;) {
    books.is_open = true;
    co_await yield();
    books.is_open = false;
    slept = co_await env.clock.sleep_for(env.random.between(1ms, 3ms));
  }
  co_await scope.join();
}

Toy bank_that_never(bool Books::* wrong, const FaultSet& faults = FaultSet::none()) {
  return Toy(
      [wrong](Simulation& sim) {
        auto& books = sim.keep<Books>();
        sim.add_node(sim.add_host("n1"), "n1", [&books](Env& env) { return transfer(env, books); });
        sim.never("wrong", [&books, wrong] { return books.*wrong; });
      },
      faults);
}

Toy with_program(Task<void> (*program)(Env&)) {
  Toy toy([program](Simulation& sim) {
    sim.add_node(sim.add_host("n1"), "n1", program);
    sim.always("nothing", [] { return true; });
  });
  toy.scenario.order = ReadyOrder::random;
  return toy;
}

// 0 if there is none.
std::uint64_t first_failing_seed(const Toy& toy, std::uint64_t count = seeds) {
  for (std::uint64_t seed = 1; seed <= count; ++seed) {
    if (toy.verdict(seed) != "passed") return seed;
  }
  return 0;
}

bool has_line(const std::vector<std::string>& lines, std::string_view words) {
  return std::ranges::any_of(lines, [&](const std::string& line) { return line.contains(words); });
}

Task<void> wait_for_stop(Env& env) { co_await env.clock.sleep_for(Duration::max()); }

Task<void> run_many_tasks(Env& env) {
  Scope scope(env.executor);
  for (int task = 0; task < 50'000; ++task) scope.spawn(wait_for_stop(env));
  co_await scope.join();
}

Task<void> clean_up_in_steps(Env& env) {
  for (int step = 0; step < 100; ++step) co_await env.clock.sleep_for(99us);
}

Task<void> stop_just_in_time(Env& env) {
  co_await wait_for_stop(env);
  co_await with_grace(env.clock, 1h, clean_up_in_steps(env));
}

Task<void> transfer_at_last_moment(Env& env, Books& books) {
  co_await env.clock.sleep_for(1s - 1us);
  books.is_open = true;
  for (int step = 0; step < 1000; ++step) co_await yield();
  books.is_open = false;
  co_await wait_for_stop(env);
}

Task<void> audit_once(Env& env, Books& books) {
  co_await env.clock.sleep_for(150ms);
  books.was_seen_open = books.is_open;
}

Task<void> transfer_once(Env& env, Books& books) {
  Scope scope(env.executor);
  scope.spawn(audit_once(env, books));
  co_await env.clock.sleep_for(100ms);
  books.is_open = true;
  for (int step = 0; step < 10; ++step) co_await yield();
  books.is_open = false;
  co_await scope.join();
  co_await wait_for_stop(env);
}

Task<void> end_at_once(Env& /*env*/) {
  for (int step = 0; step < 1000; ++step) co_await yield();
}

Task<void> poll_without_waiting(Env& env) {
  for (Result<void> slept; slept;) slept = co_await env.clock.sleep_for(0s);
}

TEST_CASE("lateness: a timer fires in the middle of another task's work, and the log says so") {
  Toy toy = bank_that_never(&Books::was_seen_open);
  const std::uint64_t seed = first_failing_seed(toy);
  REQUIRE(seed != 0);
  CHECK(has_line(toy.story(seed), "other events came before `piccolo::test::lateness::"));
  toy.scenario.lateness = false;
  CHECK(first_failing_seed(toy) == 0);
  toy.scenario.lateness = true;
  toy.scenario.order = ReadyOrder::fifo;
  CHECK(first_failing_seed(toy) == 0);
}

TEST_CASE("lateness: `--lateness off` turns it off") {
  const Toy toy = bank_that_never(&Books::was_seen_open);
  CHECK(sim::check(toy.world, seeds, {"--jobs", "1"}).report().contains("failed `wrong`"));
  CHECK(sim::check(toy.world, seeds, {"--jobs", "1", "--lateness", "off"}));
}

TEST_CASE("lateness: a C++ node is also late in a world that can run programs") {
  Toy toy = bank_that_never(&Books::was_seen_open);
  toy.world.runs_programs = true;
  const std::uint64_t seed = first_failing_seed(toy);
  REQUIRE(seed != 0);
  CHECK(toy.verdict(seed) == "wrong");
}

TEST_CASE("lateness: the log also shows it at the beginning and the end of a pause") {
  Toy toy([](Simulation& sim) {
    auto& books = sim.keep<Books>();
    sim.add_node(sim.add_host("n1"), "n1",
                 [&books](Env& env) { return transfer_once(env, books); });
    sim.never("wrong", [&books] { return books.was_seen_open; });
  });
  toy.scenario.order = ReadyOrder::random;
  for (const std::string at : {"50ms", "100100us"}) {
    toy.scenario.listed = {{{{}, at + " pause n1 for 200ms"}}};
    int failures = 0;
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
      if (toy.verdict(seed) == "passed") continue;
      ++failures;
      INFO("a pause at " << at << ", with the seed " << seed);
      CHECK(has_line(toy.story(seed), "other events came before"));
    }
    CHECK(failures > 0);
  }
}

TEST_CASE("lateness: a kill falls between two operations that complete at once") {
  Toy toy = bank_that_never(&Books::was_left_open);
  toy.scenario.order = ReadyOrder::random;
  toy.scenario.listed.emplace();
  for (int at = 10; at < 990; at += 10)
    toy.scenario.listed->push_back({{}, std::to_string(at) + "ms kill n1, restart in 1ms"});
  const std::uint64_t seed = first_failing_seed(toy);
  REQUIRE(seed != 0);
  CHECK(has_line(toy.story(seed), "is ready, but never runs"));
}

TEST_CASE("lateness: a condition that the ready tasks restore is not violated, even in a pause") {
  CHECK(first_failing_seed(bank_that_never(&Books::is_open, FaultSet::parse("pause").value())) ==
        0);
}

TEST_CASE("lateness: a host outside the healthy subset is not paused in the middle of its work") {
  Toy toy([](Simulation& sim) {
    auto& books = sim.keep<Books>();
    sim.add_node(sim.add_host("n1"), "n1", &wait_for_stop);
    sim.add_node(sim.add_host("n2"), "n2",
                 [&books](Env& env) { return transfer_at_last_moment(env, books); });
    sim.healthy_subset(1);
    // During the faults, a violation would make the process catch up before it is paused.
    sim.never("wrong", [&sim, &books] { return sim.healed() && books.is_open; });
  });
  toy.scenario.order = ReadyOrder::random;
  toy.scenario.heal = sim::Heal::core;
  toy.scenario.broken = {{{}, "n2 paused"}};
  CHECK(first_failing_seed(toy) == 0);
}

TEST_CASE("lateness: a node that ends at once causes its warning in every seed") {
  const Toy toy = with_program(&end_at_once);
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CHECK(std::ranges::any_of(toy.run(seed).totals.warnings, [](const sim::RunWarning& each) {
      return each.text.contains("ended as soon as it started");
    }));
  }
}

TEST_CASE("lateness: a task that never waits is found in every seed") {
  Toy toy([](Simulation& sim) {
    sim.options().spin_limit = 20'000;
    sim.add_node(sim.add_host("n1"), "n1", &poll_without_waiting);
  });
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) CHECK(toy.verdict(seed) == "spin");
}

TEST_CASE("lateness: a burst of 50,000 tasks is delayed by at most 10 ms") {
  Duration longest{0};
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    World world(seed, WorldOptions());
    const ProcessId node = world.add_process(world.add_host("n1"), "n1", &run_many_tasks);
    world.start(node);
    world.run_until(TimePoint(1s));
    world.stop(node);
    REQUIRE(world.run_until_idle());
    REQUIRE(!world.running(node));
    longest = std::max(longest, world.now() - TimePoint(1s));
  }
  CHECK(longest > 1ms);
  CHECK(longest <= 10ms);
}

TEST_CASE("lateness: its delays do not count towards a stop timeout") {
  Toy toy = with_program(&stop_just_in_time);
  toy.scenario.stop_timeout = 10ms;
  CHECK(first_failing_seed(toy) == 0);
  toy.world.build = [](Simulation& sim) {
    const ProcessId node = sim.add_node(sim.add_host("n1"), "n1", &stop_just_in_time);
    sim.world().at(TimePoint(100ms), [&sim, node] { sim.stop(node); });
  };
  for (std::uint64_t seed = 1; seed <= seeds; ++seed)
    CHECK(!has_line(toy.story(seed), "did not stop within"));
  toy.scenario.stop_timeout = 9ms;
  CHECK(has_line(toy.story(1), "did not stop within"));
}

TEST_CASE("lateness: shrinking keeps it only if the failure needs it") {
  const auto shrunk = [](const Toy& toy) {
    sim::ShrinkOptions options;
    options.fork = false;
    options.jobs = 1;
    return sim::shrink(toy.world, toy.scenario, first_failing_seed(toy), options).value().scenario;
  };
  CHECK(shrunk(bank_that_never(&Books::was_seen_open)).lateness);
  Toy slow = with_program(&stop_just_in_time);
  slow.scenario.stop_timeout = 1ms;
  CHECK(!shrunk(slow).lateness);
}

TEST_CASE("lateness: a repro file has it only if it says so") {
  const Toy toy = with_program(&wait_for_stop);
  const auto has_lateness = [&toy](const std::string& text) {
    const auto read = sim::parse_scenario(text, "file.toml", {&toy.world, 1}).value().scenario;
    const std::string written = sim::to_toml(read, "toy");
    CHECK(sim::parse_scenario(written, "file.toml", {&toy.world, 1})->scenario == read);
    return read.lateness;
  };
  const std::string repro = "[repro]\nseed = 1\ninvariant = \"nothing\"\n";
  CHECK(has_lateness("order = \"random\"\n"));
  CHECK(!has_lateness("lateness = false\n"));
  CHECK(!has_lateness("order = \"random\"\n" + repro));
  CHECK(has_lateness("lateness = true\n" + repro));
}

}  // namespace
}  // namespace piccolo::test::lateness
