#include <atomic>

#include "catch.hpp"
#include "child.hpp"
#include "mischief.hpp"

namespace piccolo::campaign_test {
namespace {

constexpr std::uint64_t endless = 1'000'000'000;

// Interrupts the campaign after this number of seeds.
struct Interruption {
  std::atomic<bool> flag = false;
  void after(std::uint64_t seeds, sim::CampaignOptions& options) {
    options.interrupted = &flag;
    options.progress = [this, seeds](const sim::CampaignProgress& progress) {
      if (progress.done >= seeds) flag = true;
    };
  }
};

// Doubles the time budget until it suffices for two seeds, as a busy machine needs longer.
sim::CampaignResult run_some_seeds(const sim::WorldDescription& world,
                                   sim::CampaignOptions options) {
  for (;; *options.time_budget *= 2) {
    auto result = run(world, options);
    if (result.totals.runs >= 2 || options.time_budget > std::chrono::seconds(30)) return result;
  }
}

}  // namespace

TEST_CASE("an interrupted campaign ends soon and keeps its results") {
  for (const bool fork : {false, true}) {
    auto options = options_for(endless, 2, fork);
    Interruption interruption;
    interruption.after(100, options);
    const auto result = run(mischief(on_every(7, Deed::break_invariant)), options);
    CHECK(result.end == sim::CampaignEnd::interrupted);
    CHECK(result.totals.runs >= 100);
    // All seeds that were started are counted, without gaps.
    CHECK(result.failed == result.totals.runs / 7);
  }
}

TEST_CASE("a time budget ends a campaign, which keeps its results") {
  for (const bool fork : {false, true}) {
    auto options = options_for(endless, 2, fork);
    options.time_budget = std::chrono::milliseconds(300);
    const auto result = run_some_seeds(mischief(on_every(7, Deed::break_invariant)), options);
    CHECK(result.end == sim::CampaignEnd::time_budget);
    CHECK(result.totals.runs > 0);
    CHECK(result.failed == result.totals.runs / 7);
    CHECK(result.wall_time >= std::chrono::milliseconds(300));
  }
}

TEST_CASE("an interrupted campaign counts slow seeds that were already running") {
  for (const bool fork : {false, true}) {
    auto options = options_for(endless, 2, fork);
    Interruption interruption;
    interruption.after(1, options);
    const auto result = run(mischief(on_every(1, Deed::dawdle)), options);
    CHECK(result.end == sim::CampaignEnd::interrupted);
    CHECK(result.totals.runs >= 1);
    CHECK(result.totals.runs < 20);
  }
}

TEST_CASE("an interrupted campaign drops a seed that does not end") {
  const auto loop_on_3 = [](std::uint64_t seed) { return seed == 3 ? Deed::loop : Deed::nothing; };
  const NoSignalHandlers plain;
  auto options = options_for(40, 2);
  options.time_budget = std::chrono::milliseconds(500);
  const auto result = run_some_seeds(mischief(loop_on_3), options);
  CHECK(result.end == sim::CampaignEnd::time_budget);
  CHECK(result.totals.runs >= 2);
  CHECK(result.totals.runs < 40);
  CHECK(result.failed == 0);
}

}  // namespace piccolo::campaign_test
