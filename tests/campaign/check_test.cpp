#include <algorithm>

#include "catch.hpp"
#include "mischief.hpp"
#include "piccolo/sim/detail/recording.hpp"
#include "piccolo/sim/simulation.hpp"
#include "run/failure.hpp"
#include "search/run_seeds.hpp"
#include "summary.hpp"
#include "workers/determinism_check.hpp"

namespace piccolo::campaign_test {
namespace {

sim::CampaignOptions checking(std::uint32_t ppm) {
  sim::CampaignOptions options;
  options.check_ppm = ppm;
  return options;
}

sim::RunResult check(const sim::WorldDescription& world, std::uint64_t seed,
                     const sim::CampaignOptions& options = checking(1'000'000)) {
  sim::WorkerRecord record;
  sim::RunWatch watch(record);
  const sim::Scenario scenario(world);
  return sim::perform({.seed = seed, .check = sim::check_of(seed, options)},
                      {world, scenario, &options}, {watch})
      .result;
}

bool is_checked(std::uint64_t seed, const sim::CampaignOptions& options) {
  return sim::check_of(seed, options).in_same_process;
}

}  // namespace

TEST_CASE("runs with different trace hashes violate deterministic") {
  const auto run = check(forgetful_world(), 7);
  REQUIRE(run.violation);
  CHECK(run.violation->invariant == "deterministic");
  CHECK(run.violation->detail.starts_with("two runs of the seed differ in their trace hash: "));
  CHECK_FALSE(check(mischief(on_every(1, Deed::nothing)), 7).violation);
}

TEST_CASE("the report names the process and the task of the first different event") {
  auto world = mischief(on_every(1, Deed::nothing));
  world.build = [build = world.build](sim::Simulation& sim) {
    build(sim);
    // Each run sleeps a nanosecond longer than the previous one.
    static Duration pause = std::chrono::microseconds(500);
    sim.add_node(0, "sleeper", [](Env& env) -> Task<void> {
      env.log.info("off to sleep");
      pause += Duration(1);
      const auto slept = co_await env.clock.sleep_for(pause);
      if (!slept) co_return;
    });
  };
  const auto run = check(world, 7);
  REQUIRE(run.violation);
  const std::string& detail = run.violation->detail;
  CHECK_THAT(detail, test::contains_text("the compared runs first differ at event "));
  CHECK_THAT(detail, test::contains_text("s sleeper resumes `"));
  CHECK_THAT(detail, test::contains_text("off to sleep"));
  CHECK_THAT(detail, test::contains_text("common causes: "));
}

TEST_CASE("runs with equal traces but different totals violate deterministic") {
  const auto run = check(miscounting_world(), 7);
  REQUIRE(run.violation);
  CHECK(run.violation->invariant == "deterministic");
  CHECK_THAT(run.violation->detail, test::contains_text("counter: `builds` = "));
  CHECK_THAT(run.violation->detail, test::contains_text("have equal traces"));
}

TEST_CASE("a nondeterministic run still reports its other violation") {
  auto world = forgetful_world();
  world.build = [build = world.build](sim::Simulation& sim) {
    build(sim);
    sim.always("impossible", [] { return false; });
  };
  const auto run = check(world, 7);
  REQUIRE(run.violation);
  CHECK(run.violation->invariant == "impossible");  // it failed before the traces differed
  world.duration = std::chrono::milliseconds(20);   // the traces differ while the programs run
  world.build = [build = forgetful_world().build](sim::Simulation& sim) {
    build(sim);
    sim.at_end("never content", [] { return std::string("as ever"); });
  };
  const auto late = check(world, 7);
  REQUIRE(late.violation);
  CHECK(late.violation->invariant == "deterministic");
  CHECK_THAT(late.violation->detail, test::contains_text("a violation of never content at "));
}

TEST_CASE("first_difference finds different totals and violations") {
  sim::RunResult one;
  CHECK_FALSE(sim::first_difference(one, one));
  sim::RunResult other = one;
  other.totals.faults[FaultKind::hup].observed = 1;
  CHECK_THAT(sim::first_difference(one, other).value_or(""),
             test::contains_text("faults of kind hup observed: 0 in one, 1 in the other"));
  other = one;
  other.violation = sim::Violation{"rule", "detail", Duration(0), false};
  CHECK_THAT(sim::first_difference(one, other).value_or(""), test::contains_text("no violation"));
  other = one;
  other.totals.sites.push_back({"site", 1, 0});
  CHECK_THAT(sim::first_difference(one, other).value_or(""),
             test::contains_text("none in one, `site` passed 1 times"));
}

TEST_CASE("the configured share of seeds is checked, and always the first ten") {
  constexpr std::uint64_t seeds = 100'000;
  auto options = checking(20'000);
  options.seeds = {1000, 1000 + seeds};
  std::uint64_t checked = 0;
  for (std::uint64_t seed = 1010; seed < 1000 + seeds; ++seed) {
    if (is_checked(seed, options)) ++checked;
    if (is_checked(seed, checking(0))) FAIL("no check was requested");
    if (!is_checked(seed, checking(1'000'000))) FAIL("a check of all seeds was requested");
  }
  CHECK(checked > 1'800);
  CHECK(checked < 2'200);
  for (std::uint64_t seed = 1000; seed < 1010; ++seed) CHECK(is_checked(seed, options));
}

TEST_CASE("the first seeds and some later ones are compared with a new process") {
  auto options = checking(1'000'000);
  CHECK_FALSE(sim::check_of(1, options).in_new_process);
  std::uint64_t started = 0;
  options.record_elsewhere = [&started](std::uint64_t seed) {
    ++started;
    const auto world = mischief(on_every(1, Deed::nothing));
    return std::optional(sim::record_world(world, sim::Scenario(world), seed));
  };
  const auto world = mischief(on_every(1, Deed::nothing));
  CHECK_FALSE(check(world, 1, options).violation);
  CHECK(started == 1);
  options.record_elsewhere = [](std::uint64_t seed) {
    const auto other = mischief(on_every(1, Deed::nothing));
    return std::optional(sim::record_world(other, sim::Scenario(other), seed + 1));
  };
  const auto run = check(world, 1, options);
  REQUIRE(run.violation);
  CHECK(run.violation->invariant == "deterministic");
  CHECK_THAT(run.violation->detail, test::contains_text("differently in a newly started process"));
  options.record_elsewhere = [](std::uint64_t) { return std::optional<sim::Recording>(); };
  const auto failed = check(world, 1, options);
  CHECK_FALSE(failed.violation);
  CHECK(failed.totals.warnings.back().text == "the seed could not be replayed in a new process");
  std::uint64_t later = 0;
  for (std::uint64_t seed = 3; seed < 6403; ++seed) {
    later += sim::check_of(seed, options).in_new_process ? 1U : 0U;
  }
  CHECK(later > 60);
  CHECK(later < 140);
}

TEST_CASE("a new process only records a seed if its hash differs") {
  const auto world = mischief(on_every(1, Deed::nothing));
  auto options = checking(1'000'000);
  std::uint64_t hash = check(world, 1, options).trace_hash;
  std::uint64_t recorded = 0;
  options.hash_elsewhere = [&hash](std::uint64_t) { return hash; };
  options.record_elsewhere = [&](std::uint64_t seed) {
    ++recorded;
    return std::optional(sim::record_world(world, sim::Scenario(world), seed + 1));
  };
  CHECK_FALSE(check(world, 1, options).violation);
  CHECK(recorded == 0);
  ++hash;
  CHECK(check(world, 1, options).violation);
  CHECK(recorded == 1);
}

TEST_CASE("a campaign checks the same seeds with and without workers") {
  for (const bool fork : {false, true}) {
    auto options = options_for(200, 2, fork);
    options.check_ppm = 100'000;
    std::vector<std::uint64_t> failed;
    options.failed = [&](const sim::RunResult& run) { failed.push_back(run.seed); };
    const auto result = run(miscounting_world(), options);
    std::vector<std::uint64_t> expected;
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
      if (is_checked(seed, options)) expected.push_back(seed);
    }
    CHECK(expected.size() > 5);
    CHECK(failed == expected);
    CHECK(result.groups.size() == 1);
  }
}

TEST_CASE("by default, a command checks its first seed, and the first failure of each group") {
  const auto runs_of = [](Deeds deeds, std::uint32_t ppm) {
    std::vector<std::uint64_t> runs;
    const auto world = mischief([&](std::uint64_t seed) {
      runs.push_back(seed);
      return deeds(seed);
    });
    auto options = options_for(6, 1, false);
    options.check_ppm = ppm;
    sim::run_seeds(world, sim::Scenario(world), options, {3, true});
    return runs;
  };
  using Seeds = std::vector<std::uint64_t>;
  CHECK(runs_of(on_every(1, Deed::nothing), 1) == Seeds{1, 1, 2, 3, 4, 5, 6});
  CHECK(runs_of(on_every(3, Deed::break_invariant), 1) == Seeds{1, 1, 2, 3, 3, 4, 5, 6});
  CHECK(runs_of(on_every(3, Deed::break_invariant), 0) == Seeds{1, 2, 3, 4, 5, 6});
}

TEST_CASE("a failure that does not repeat violates deterministic") {
  unsigned runs = 0;
  const auto world = mischief([&runs](std::uint64_t seed) {
    return seed == 3 && ++runs == 1 ? Deed::break_invariant : Deed::nothing;
  });
  auto options = options_for(4, 1, false);
  options.check_ppm = 1;
  const auto result = sim::run_seeds(world, sim::Scenario(world), options, {3, true});
  REQUIRE(result.groups.size() == 1);
  CHECK(result.groups[0].quickest.seed == 3);
  CHECK(
      sim::is_from(*result.groups[0].quickest.violation, sim::Failure::Origin::determinism_check));
}

TEST_CASE("checks do not change the result of a deterministic world") {
  const auto world = mischief(on_every(9, Deed::break_invariant));
  auto options = options_for(100, 2);
  const auto unchecked = run(world, options);
  options.check_ppm = 1'000'000;
  CHECK(summary(run(world, options)) == summary(unchecked));
  CHECK(unchecked.failed == 11);
}

}  // namespace piccolo::campaign_test
