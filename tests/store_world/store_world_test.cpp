// The store passes a short campaign, and stores with planted mistakes fail soon.

#include "piccolo/node/world/store_world.hpp"

#include <cstdint>

#include "broken_stores.hpp"
#include "catch.hpp"
#include "piccolo/sim/campaign.hpp"
#include "sanitized.hpp"
#include "upgraded_store.hpp"

namespace piccolo::test {
namespace {

sim::CampaignResult campaign(const sim::WorldDescription& world, const sim::Scenario& scenario,
                             std::uint64_t seeds) {
  sim::CampaignOptions options;
  options.seeds = {1, seeds};
  options.jobs = 2;
  options.failures_max = 1;
  options.check_ppm = 50'000;  // one seed in 20 runs twice, and must have the same trace
  return sim::run_campaign(world, scenario, options);
}

bool fails_within(const sim::WorldDescription& world, std::uint64_t seeds) {
  return campaign(world, sim::Scenario(world), seeds).failed > 0;
}

sim::RunTotals check_survives(const sim::WorldDescription& world, const sim::Scenario& scenario,
                              std::uint64_t seeds) {
  const sim::CampaignResult result = campaign(world, scenario, seeds);
  for (const sim::FailureGroup& group : result.groups) {
    const sim::RunResult& run = group.examples.front();
    FAIL_CHECK("seed " << run.seed << ": " << run.violation->invariant << ": "
                       << run.violation->detail);
  }
  CHECK(result.totals.runs == seeds);
  return result.totals;
}

}  // namespace

TEST_CASE("the store survives all faults") {
  const sim::WorldDescription world = sim::store_world();
  const sim::RunTotals totals = check_survives(world, sim::Scenario(world), sanitized ? 50 : 200);
  for (const sim::NamedCount& hoped : totals.sometimes) {
    INFO(hoped.name);
    CHECK(hoped.value > 0);
  }
}

TEST_CASE("the nodes can be upgraded one after the other") {
  const sim::WorldDescription world = upgraded_store(store::ProtocolVersions());
  check_survives(world, sim::Scenario(world), sanitized ? 20 : 60);
}

TEST_CASE("a member that has lost its disk gets the data from the others") {
  const sim::WorldDescription world = sim::store_world();
  sim::Scenario scenario(world);
  scenario.faults = *FaultSet::parse("new-disk,crash,power-loss,loss,delay,partition");
  scenario.heal = sim::Heal::all;  // the others must run
  REQUIRE(scenario.parameters.set("nodes", "3"));
  REQUIRE(scenario.parameters.set("administrators", "0"));
  check_survives(world, scenario, sanitized ? 30 : 80);
}

TEST_CASE("damaged and lost disks lose nothing, also while names lead to wrong machines") {
  const sim::WorldDescription world = sim::store_world();
  sim::Scenario scenario(world);
  scenario.faults = *FaultSet::parse("damage,new-disk,names,crash,power-loss");
  REQUIRE(scenario.parameters.set("nodes", "3"));
  check_survives(world, scenario, sanitized ? 20 : 100);
}

TEST_CASE("members that get new addresses find each other, also with lost disks and with TLS") {
  const sim::WorldDescription world = sim::store_world();
  sim::Scenario scenario(world);
  scenario.faults = *FaultSet::parse("new-address,new-disk,crash,partition");
  check_survives(world, scenario, sanitized ? 20 : 40);
  REQUIRE(scenario.parameters.set("tls", "1"));
  check_survives(world, scenario, 3);
}

TEST_CASE("an upgrade that does not speak the old version is found") {
  CHECK(fails_within(upgraded_store({3, 3}), 20));
}

TEST_CASE("a store that answers before data is durable is found") {
  CHECK(fails_within(store_that_never_syncs(), 100));
}

TEST_CASE("nodes that do not replicate their data are found") {
  CHECK(fails_within(store_without_members(), 20));
}

TEST_CASE("a store that says OK when it does not know the result is found") {
  CHECK(fails_within(store_that_always_says_ok(), 300));
}

}  // namespace piccolo::test
