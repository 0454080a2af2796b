// A campaign finds each planted bug by its invariant, and the correct twin passes the same seed.

#include "zoo.hpp"

#include <map>

#include "catch.hpp"
#include "piccolo/sim/campaign.hpp"
#include "piccolo/sim/detail/shrink.hpp"
#include "piccolo/sim/run_world.hpp"
#include "sanitized.hpp"

namespace piccolo::zoo {
namespace {

constexpr sim::SeedRange seeds{1, 300};

sim::CampaignResult campaign(const sim::WorldDescription& world) {
  sim::CampaignOptions options;
  options.seeds = seeds;
  options.jobs = 2;
  options.failures_max = 1;
  return sim::run_campaign(world, sim::Scenario(world), options);
}

void is_found_and_replayed(const Specimen& specimen) {
  INFO(specimen.broken.name);
  const sim::CampaignResult found = campaign(specimen.broken);
  REQUIRE(found.failed == 1);
  const sim::RunResult& first = found.groups.front().examples.front();
  CHECK(first.violation->invariant == specimen.invariant);

  const sim::RunResult again =
      sim::run_world(specimen.broken, sim::Scenario(specimen.broken), first.seed);
  REQUIRE(again.violation);
  // A campaign can add that the failure needs strict POSIX.
  CHECK(first.violation->detail.starts_with(again.violation->failure.message));
  if (specimen.broken.name == "storage.unsynced-folder")
    CHECK(first.violation->detail.contains("only strict POSIX allows"));
  CHECK(again.trace_hash == first.trace_hash);

  const sim::RunResult twin =
      sim::run_world(specimen.correct, sim::Scenario(specimen.correct), first.seed);
  if (twin.violation) FAIL(twin.violation->invariant << ": " << twin.violation->detail);
}

void are_found_and_replayed(const std::vector<Specimen>& specimens) {
  for (const Specimen& specimen : specimens) is_found_and_replayed(specimen);
}

}  // namespace

TEST_CASE("bugs of echo clusters are found") { are_found_and_replayed(echo_specimens()); }

TEST_CASE("bugs of gossip memberships are found") { are_found_and_replayed(gossip_specimens()); }

TEST_CASE("bugs of replicated registers are found") {
  are_found_and_replayed(register_specimens());
}

TEST_CASE("bugs of lock services are found") { are_found_and_replayed(lock_specimens()); }

TEST_CASE("bugs of programs with files are found") { are_found_and_replayed(storage_specimens()); }

TEST_CASE("bugs that need an incident are found") { are_found_and_replayed(incident_specimens()); }

TEST_CASE("each incident is the only kind of fault that finds its bug") {
  const std::map<std::string, FaultKind> needed{{"incident.blocked-udp", FaultKind::filter},
                                                {"incident.large-packets", FaultKind::filter},
                                                {"incident.one-sided-reset", FaultKind::filter},
                                                {"incident.forgotten-flow", FaultKind::dead_flow},
                                                {"incident.first-address", FaultKind::dead_address},
                                                {"incident.cached-address", FaultKind::new_address},
                                                {"incident.suspended-lease", FaultKind::suspend}};
  for (const Specimen& specimen : incident_specimens()) {
    INFO(specimen.broken.name);
    const FaultKind kind = needed.at(specimen.broken.name);
    sim::WorldDescription world = specimen.broken;
    world.faults = FaultSet::none();
    world.faults.add(kind);
    CHECK(campaign(world).failed == 1);
    world.faults = FaultSet::parse("all,dead-flow,new-address,suspend").value();
    sim::WorldDescription twin = specimen.correct;
    twin.faults = world.faults;
    CHECK(campaign(twin).failed == 0);
    world.faults.remove(kind);
    CHECK(campaign(world).failed == 0);
  }
}

TEST_CASE("a failure that needs a filter shrinks to the condition that matters") {
  const sim::WorldDescription world = incident_specimens().front().broken;
  sim::Scenario scenario(world);
  scenario.listed.emplace().push_back(
      {"", "100ms refuse udp,ipv4,port=#5,size<999 packets c1 <-> s1 for 4s"});
  sim::ShrinkOptions options;
  options.time_budget = Duration(0);
  sim::CampaignOptions first;
  first.seeds = seeds;
  first.failures_max = 1;
  const sim::CampaignResult failing = sim::run_campaign(world, scenario, first);
  REQUIRE(failing.failed == 1);
  const auto shrunk =
      sim::shrink(world, scenario, failing.groups.front().examples.front().seed, options);
  const std::string file = sim::repro_toml(shrunk.value(), world.name, "zoo", "repro.toml");
  INFO(file);
  const bool has_one_way =
      file.contains(" packets c1 -> s1 for ") || file.contains(" packets s1 -> c1 for ");
  CHECK(has_one_way);
  CHECK((file.contains("s drop udp packets") || file.contains("s drop size<999 packets")));
}

// zoo:twins checks in 300 seeds that each enabled fault has an effect, but not under sanitizers.
TEST_CASE("a twin gets clock steps, and no fault that it has not enabled") {
  sim::CampaignOptions options;
  options.seeds = {1, test::sanitized ? seeds.last : 30};
  options.jobs = 2;
  for (const Specimen& specimen : all_specimens()) {
    INFO(specimen.correct.name);
    const sim::Scenario scenario(specimen.correct);
    const sim::CampaignResult result = sim::run_campaign(specimen.correct, scenario, options);
    CHECK(result.failed == 0);
    const FaultSet enabled = sim::enabled_faults(scenario);
    for (std::size_t index = 0; index < fault_kinds; ++index) {
      const auto kind = static_cast<FaultKind>(index);
      INFO(fault_kind_name(kind));
      if (kind == FaultKind::clock_step) {  // most programs are immune to it
        CHECK(result.totals.faults[kind].injected > 0);
      } else if (!enabled.has(kind)) {
        CHECK(result.totals.faults[kind].observed == 0);
      }
    }
  }
}

TEST_CASE("the zoo has at least 32 specimens of 5 protocols, each with a name and a twin") {
  std::map<std::string, int> of_protocol;
  for (const Specimen& specimen : all_specimens()) {
    const std::string& name = specimen.broken.name;
    ++of_protocol[name.substr(0, name.find('.'))];
    CHECK(specimen.correct.name == name + ".fixed");
    CHECK(!specimen.broken.about.empty());
  }
  CHECK(of_protocol.size() >= 5);
  CHECK(all_specimens().size() >= 32);
}

}  // namespace piccolo::zoo
