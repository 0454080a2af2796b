#include <csignal>
#include <new>
#include <vector>

#include "catch.hpp"
#include "child.hpp"
#include "mischief.hpp"
#include "search/run_seeds.hpp"
#include "workers/determinism_check.hpp"
#include "workers/run_timer.hpp"

namespace piccolo::campaign_test {
namespace {

constexpr Duration patience = std::chrono::milliseconds(500);

Deed loop_on_5(std::uint64_t seed) { return seed == 5 ? Deed::loop : Deed::nothing; }

sim::CampaignOptions impatient(std::uint64_t last, unsigned jobs) {
  auto options = options_for(last, jobs);
  options.seed_patience = patience;
  return options;
}

}  // namespace

TEST_CASE("an endless loop is a violation of its seed") {
  const NoSignalHandlers plain;
  for (const unsigned jobs : {1U, 2U}) {
    const auto result = run(mischief(&loop_on_5), impatient(300, jobs));
    CHECK(result.totals.runs == 300);
    CHECK(result.failed == 1);
    CHECK(result.end == sim::CampaignEnd::all_seeds);
    REQUIRE(result.groups.size() == 1);
    const auto& hang = result.groups[0].quickest;
    CHECK(hang.seed == 5);
    CHECK(hang.violation->invariant == "hang");
    CHECK(hang.violation->liveness);
    CHECK(hang.violation->detail.starts_with("did not end within 500ms of real time"));
    // ThreadSanitizer delays the signal until the loop ends.
    if (sanitized) continue;
    CHECK_THAT(hang.violation->detail, test::contains_text("\nstack:\n  "));
  }
}

TEST_CASE("the time of a run is what it computes or blocks, not what it waits for a CPU") {
  using std::chrono::milliseconds;
  sim::WorkerRecord record;
  record.run = 1;
  record.since = 1;
  sim::RunTimer timer;
  sim::RunTimer::Sample sample;
  const auto ten_samples = [&](Duration cpu_time, std::uint64_t events) {
    for (int count = 0; count < 10; ++count) {
      sample.at += milliseconds(100);
      sample.cpu_time += cpu_time;
      record.heartbeats += events;
      timer.add(sample, record);
    }
  };
  ten_samples(milliseconds(1), 0);
  CHECK((!timer.hangs(patience) && !timer.is_slow(patience)));
  ten_samples(milliseconds(100), 0);
  CHECK((timer.hangs(patience) && !timer.is_slow(patience)));
  record.since = 2;
  ten_samples(milliseconds(100), 1);
  CHECK((!timer.hangs(patience) && timer.is_slow(patience)));
  record.since = 3;
  sample.is_sleeping = true;
  ten_samples(Duration(0), 0);
  CHECK(timer.hangs(patience));
}

TEST_CASE("a seed that is killed or out of memory is unfinished, and the others still run") {
  const auto world = mischief([](std::uint64_t seed) {
    if (seed == 3) static_cast<void>(std::raise(SIGKILL));
    if (seed == 5) throw std::bad_alloc();
    return Deed::nothing;
  });
  CHECK_THROWS_WITH(run(world, options_for(3, 1)), test::contains_text("seed 3 did not finish"));
  const auto result = sim::run_seeds(world, sim::Scenario(world), options_for(20, 3));
  CHECK(result.failed == 0);
  CHECK(result.totals.runs == 18);
  CHECK(result.unfinished.seeds == 2);
  CHECK(result.unfinished.first_seed == 3);
  CHECK_THAT(result.unfinished.reason, test::contains_text("memory"));
}

TEST_CASE("a slow seed within the time limit is not a hang") {
  auto options = impatient(4, 1);
  options.seed_patience = std::chrono::seconds(20);
  CHECK(run(mischief(on_every(1, Deed::dawdle)), options).failed == 0);
  options.seed_patience = Duration(0);
  CHECK(run(mischief(on_every(1, Deed::dawdle)), options).failed == 0);
}

TEST_CASE("each of the two runs of a checked seed has the whole time limit") {
  sim::WorkerRecord record;
  sim::RunWatch watch(record);
  std::vector<bool> has_new_start;
  const auto world = mischief([&](std::uint64_t) {
    has_new_start.push_back(record.since.exchange(0) != 0);
    return Deed::nothing;
  });
  auto options = options_for(1, 1);
  options.check_ppm = 1'000'000;
  const sim::Scenario scenario(world);
  sim::perform({.seed = 1, .check = sim::check_of(1, options)}, {world, scenario, &options},
               {watch});
  CHECK(has_new_start == std::vector{true, true});
}

}  // namespace piccolo::campaign_test
