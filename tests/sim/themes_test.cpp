// The themes of seeds, and what they learn from a run. tests/run/defaults_test.py has the steps.

#include "faults/themes.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "catch.hpp"
#include "faults/long_outage.hpp"
#include "faults/patterns.hpp"
#include "piccolo/sim/detail/shrink.hpp"
#include "run/error_lines.hpp"
#include "run/failover_meter.hpp"
#include "toy.hpp"

namespace piccolo::test {
namespace {

// A client that calls a service, which calls its database. Nothing uses `idle`.
FaultScene service_scene() {
  FaultScene scene;
  scene.hosts = {"service", "db", "idle", "client"};
  scene.clients = 1;
  scene.processes = {"service", "db", "idle"};
  scene.host_of = {0, 1, 2};
  scene.duration = seconds(30);
  scene.used_links = {{3, 0}, {0, 1}};
  scene.used_files = {{1, "wal-*"}};
  return scene;
}

std::vector<Fault> faults_of_theme(std::string_view theme, const FaultScene& scene,
                                   const FaultSet& kinds = FaultSet::all()) {
  std::vector<Fault> faults;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    if (theme_of(seed, kinds, {}).name != theme) continue;
    for (Fault& fault : draw_fault_plan(scene, kinds, seed)) faults.push_back(std::move(fault));
  }
  return faults;
}

std::ptrdiff_t lines_with(std::string_view text, const std::vector<Fault>& faults) {
  const FaultScene scene = service_scene();
  return std::ranges::count_if(
      faults, [&](const Fault& fault) { return describe(fault, scene).contains(text); });
}

// Its progress stops for `failover` when it is cut off, paused or killed for the first time.
Toy system_that_fails_over_in(Duration failover) {
  struct Outage {
    std::optional<TimePoint> since;
    std::uint64_t progress = 0;
  };
  return Toy(
      [failover](Simulation& sim) {
        for (const char* const name : {"n1", "n2", "n3"})
          sim.add_node(sim.add_host(name), name, idles);
        auto& outage = sim.keep<Outage>();
        sim.add_client("clock",
                       [&ticker = sim.keep<Ticker>()](Env& env) { return ticks(env, &ticker); });
        sim.progress([&sim, &outage, failover] {
          const World& world = sim.world();
          const FaultCounts& counts = world.fault_counts();
          const auto outages = counts[FaultKind::partition].injected +
                               counts[FaultKind::pause].injected +
                               counts[FaultKind::crash].injected;
          if (outages > 0 && !outage.since) outage.since = world.now();
          if (!outage.since || world.now() > *outage.since + failover)
            outage.progress =
                static_cast<std::uint64_t>(world.now().time_since_epoch() / milliseconds(100));
          return outage.progress;
        });
      },
      FaultSet::all(), seconds(30));
}

}  // namespace

TEST_CASE("any range of seeds has the themes in their proportions") {
  for (const std::uint64_t first : {1ULL, 5'001ULL, 1ULL << 50U}) {
    std::map<const Theme*, int> seeds;
    for (std::uint64_t seed = first; seed < first + 200; ++seed)
      ++seeds[&theme_of(seed, FaultSet::all(), {})];
    CHECK(seeds.size() == 11);
    for (const auto& [theme, count] : seeds) {
      INFO(theme->name);
      CHECK(std::abs(count - 2 * static_cast<int>(theme->percent)) <= 3);
    }
  }
}

TEST_CASE("a theme has its own faults, and leaves the others out") {
  const FaultScene scene = service_scene();
  CHECK(faults_of_theme("schedules", scene).empty());
  const auto blackouts = faults_of_theme("blackouts", scene);
  CHECK(lines_with("acknowledgement", blackouts) > 20);
  CHECK(lines_with("unsynced send", blackouts) > 20);
  CHECK(lines_with("hang up", blackouts) == 0);
  const auto disks = faults_of_theme("disk errors", scene);
  CHECK(lines_with("free pages on the disk of db", disks) > 5);
  CHECK(lines_with("in files wal-*", disks) > 5);
  CHECK(lines_with("clock", disks) == 0);
  const auto connections = faults_of_theme("connections", scene);
  CHECK(lines_with("inside a message", connections) > 20);
  CHECK(lines_with("request of db", connections) > 20);
  CHECK(lines_with("power off", connections) == 0);
  CHECK(lines_with("busiest", faults_of_theme("failovers", scene)) > 100);
}

TEST_CASE("blackouts of a system without files do not wait for unsynced data") {
  FaultScene scene = service_scene();
  scene.used_files.clear();
  const auto faults = faults_of_theme("blackouts", scene);
  CHECK(lines_with("unsynced", faults) == 0);
  CHECK(lines_with("reply", faults) > 20);
}

TEST_CASE("a seed whose theme has no enabled kind gets all that are enabled") {
  const FaultSet pauses = FaultSet::parse("pause").value();
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const std::string_view name = theme_of(seed, pauses, {}).name;
    CHECK((name == "failovers" || name == "long outage" || name == "everything"));
    CHECK_FALSE(draw_fault_plan(service_scene(), pauses, seed).empty());
  }
}

TEST_CASE("faults prefer the links that are in use") {
  FaultScene scene = service_scene();
  const auto unused_share = [&scene] {
    const auto faults = faults_of_theme("connections", scene);
    return 100 * lines_with("idle", faults) / std::ssize(faults);
  };
  CHECK(unused_share() < 15);
  scene.used_links.clear();
  CHECK(unused_share() > 30);
}

TEST_CASE("only existing programs get dead connections and new addresses without asking") {
  FaultScene scene = service_scene();
  scene.used_links.emplace_back(2, 1);
  CHECK(lines_with("forget", faults_of_theme("connections", scene)) == 0);
  scene.runs_programs = true;
  const auto faults = faults_of_theme("connections", scene);
  CHECK(lines_with("forget all connections client", faults) > 0);
  CHECK(lines_with("forget all connections client", faults) == lines_with("forget", faults));
  CHECK(lines_with("move idle", faults) > 0);
  CHECK(lines_with("move idle", faults) == lines_with("move", faults));
  const FaultSet declined = FaultSet::parse("all,-dead-flow,-new-address").value();
  CHECK(declined.to_string() == "all,-dead-flow,-new-address");
  const auto rest = faults_of_theme("connections", scene, declined);
  CHECK(lines_with("forget", rest) + lines_with("move", rest) == 0);
}

TEST_CASE("only existing programs get stalled threads and long stalls of disks") {
  FaultScene scene = service_scene();
  CHECK(lines_with("stall a thread", faults_of_theme("clocks", scene)) == 0);
  CHECK(lines_with("stall the disk", faults_of_theme("long outage", scene)) == 0);
  scene.runs_programs = true;
  CHECK(lines_with("stall a thread", faults_of_theme("clocks", scene)) > 0);
  CHECK(lines_with("stall the disk", faults_of_theme("long outage", scene)) > 0);
}

TEST_CASE("a long outage leaves time for a retry that has doubled its delays") {
  for (const Duration timeout : {seconds(0), seconds(5), seconds(60)}) {
    Duration longest{0};
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
      const LongOutage outage(seed, {.recovery_timeout = timeout});
      const Duration left = outage.phase() - seconds(5);
      const Duration length = outage.length_within(left);
      CHECK(length >= seconds(10));
      CHECK(2 * length <= left + timeout / 2);
      CHECK(2 * outage.length_within(seconds(12)) <= seconds(12) + timeout / 2);
      longest = std::max(longest, length);
    }
    CHECK(longest > seconds(120));
  }
}

TEST_CASE("a long outage has a kind that is enabled") {
  const FaultSet kinds = FaultSet::parse("all,-crash,-stop").value();
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    if (theme_of(seed, kinds, {}).name != "long outage") continue;
    const FaultPlan plan = draw_fault_plan(service_scene(), kinds, seed);
    REQUIRE(plan.size() == 1);
    CHECK(plan.front().lasting >= seconds(10));
  }
}

TEST_CASE("half of the seeds do not restart a node that only calls others") {
  FaultScene scene = service_scene();
  scene.used_links.emplace_back(2, 1);
  int seeds = 0;
  int sparing = 0;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    if (theme_of(seed, FaultSet::all(), {}).name != "blackouts") continue;
    const FaultPlan plan = draw_fault_plan(scene, FaultSet::all(), seed);
    CHECK(lines_with("power off", plan) > 0);
    ++seeds;
    if (lines_with("power off idle", plan) + lines_with("power off all", plan) == 0) ++sparing;
  }
  CHECK(3 * sparing > seeds);
  CHECK(3 * sparing < 2 * seeds);
}

TEST_CASE("a theme stops a trusted node instead of killing it") {
  FaultScene scene = service_scene();
  scene.trusted = {1};
  const auto faults = faults_of_theme("connections", scene);
  CHECK(lines_with("kill db", faults) == 0);
  CHECK(lines_with("stop db", faults) > 0);
  // Other faults keep their target, and are skipped when they are due.
  CHECK(lines_with("free pages on the disk of db", faults_of_theme("disk errors", scene)) > 0);
}

TEST_CASE("only hosts that allow it are recreated, and the other faults stay the same") {
  const FaultScene plain = service_scene();
  FaultScene scene = plain;
  scene.recreatable = {1};
  const FaultSet declined = FaultSet::parse("all,-recreate").value();
  int seeds_with_it = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const FaultPlan others = draw_fault_plan(plain, FaultSet::all(), seed);
    CHECK(draw_fault_plan(scene, declined, seed) == others);
    FaultPlan plan = draw_fault_plan(scene, FaultSet::all(), seed);
    const auto count = std::erase_if(plan, [](const Fault& fault) {
      return fault.kind == FaultKind::recreate && fault.subjects[0] == 1 &&
             fault.lasting >= seconds(1);
    });
    CHECK(plan == others);
    if (count > 0) ++seeds_with_it;
  }
  CHECK(seeds_with_it > 15);
  CHECK(seeds_with_it < 45);
}

TEST_CASE("random faults do not move a host that has a fixed address") {
  FaultScene scene = service_scene();
  scene.fixed_addresses = {0, 2};
  const FaultPlan plan = draw_fault_plan(scene, FaultSet::parse("new-address").value(), 1);
  CHECK_FALSE(plan.empty());
  for (const Fault& fault : plan) CHECK(fault.subjects[0] == 1);
}

TEST_CASE("a failover is the longest gap in progress, once that is over") {
  sim::FailoverMeter meter(TimePoint(seconds(1)), 5);
  meter.sample(TimePoint(seconds(2)), 6);
  meter.sample(TimePoint(seconds(3)), 6);
  CHECK(meter.failover(TimePoint(seconds(4))) == Duration(0));
  meter.sample(TimePoint(seconds(5)), 7);
  meter.sample(TimePoint(seconds(6)), 8);
  CHECK(meter.failover(TimePoint(seconds(7))) == seconds(3));
}

TEST_CASE(
    "a system that fails over quickly gets more failovers, and their list gives the same run") {
  const auto faults_with = [](Duration failover) {
    const Toy toy = system_that_fails_over_in(failover);
    std::size_t faults = 0;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
      if (theme_of(seed, FaultSet::all(), {}).name != "failovers") continue;
      const sim::Scenario listed = sim::spelled_out(toy.world, toy.scenario, seed);
      CHECK(sim::run_world(toy.world, listed, seed).trace_hash == toy.run(seed).trace_hash);
      faults += listed.listed->size();
    }
    return faults;
  };
  CHECK(faults_with(milliseconds(500)) > 2 * faults_with(seconds(4)));
}

TEST_CASE("a failure names its theme, unless its faults are listed") {
  Toy toy(
      [](Simulation& sim) {
        const Ticker& ticker = add_ticker(sim);
        sim.always("still", [&ticker] { return ticker.ticks == 0; });
      },
      FaultSet::all());
  CHECK(toy.run(1).theme == "failovers");
  CHECK(toy.run(2).theme == "connections");
  toy.scenario.listed.emplace();
  CHECK(toy.run(1).theme.empty());
}

TEST_CASE("the patterns of files and lines drop what varies") {
  CHECK(file_pattern("data/log-0017.tmp") == "log-*.tmp");
  CHECK(file_pattern("base/16384") == "");
  CHECK(line_pattern("12:00:01 8e9e05c5 became leader at term 7") == "became leader at term");
  const FaultScene scene = service_scene();
  Draws draws(41);
  for (int round = 0; round < 5000; ++round) {
    constexpr std::string_view alphabet = "ab7 /.-*[\"\\\n\xc3";
    std::string text(draws.below(30), ' ');
    for (char& c : text) c = alphabet[draws.below(alphabet.size())];
    INFO(text);
    const std::string files = file_pattern(text);
    if (!files.empty()) {
      CHECK(fnmatch(files.c_str(), text.substr(text.rfind('/') + 1).c_str(), 0) == 0);
      CHECK(parse_fault("1s fail syncs on db for 1s in files " + files, scene).value().files ==
            files);
    }
    const std::string probe = "log: x " + line_pattern(text);
    const auto fault = parse_fault(fmt::format("pause db for 1s when \"{}\"", probe), scene);
    CHECK(fault.value().moment->name == probe);
  }
}

TEST_CASE("rare error lines do not depend on the order of the runs") {
  const auto totals_of = [](std::uint64_t seed) {
    sim::ErrorLines lines;
    lines.printed("db", fmt::format("Error {} while connecting", seed));
    lines.printed("db", "all is well");
    if (seed % 30 == 0) lines.printed("db", fmt::format("page {} is CORRUPT", seed));
    sim::RunTotals totals;
    totals.runs = 1;
    totals.error_lines = lines.totals(seed);
    return totals;
  };
  sim::RunTotals up;
  sim::RunTotals down;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    up.add(totals_of(seed));
    down.add(totals_of(61 - seed));
  }
  CHECK(up.error_lines == down.error_lines);
  CHECK(up.error_lines.size() == 2);
  CHECK(sim::rarest_first(up.error_lines).front() ==
        sim::RunTotals::ErrorLine{"page is CORRUPT", 2, 30, "db: page 30 is CORRUPT"});
}

}  // namespace piccolo::test
