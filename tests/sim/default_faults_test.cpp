// What random faults do without any option: they wait until the system works, and have themes
// with aimed incidents. And what a run reports about its depth.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>

#include "catch.hpp"
#include "piccolo/sim/detail/shrink.hpp"
#include "toy.hpp"

namespace piccolo::test {
namespace {

constexpr Duration boot_time = milliseconds(700);

struct Service {
  std::uint64_t served = 0;
  std::array<int, 3> starts{};
};

// Boots, and then rewrites a page 20 times a second. Once, after 3 s, `n2` does something rare.
Task<void> serves(Env& env, Service* service, std::size_t node) {
  ++service->starts[node];
  env.probes.reached("booting");
  const auto booted = co_await env.clock.sleep_for(boot_time);
  if (!booted) co_return;
  Result<File> file = co_await env.storage.open("data", OpenMode::create);
  for (int round = 0;; ++round) {
    const std::array<std::byte, 3> record{};
    if (file) co_await file->append(std::span<const std::byte>(record));
    if (file && round % 2 == 0) co_await file->sync();
    ++service->served;
    env.probes.reached("served");
    if (node == 1 && round == 46) env.probes.reached("rare");
    const auto slept = co_await env.clock.sleep_for(milliseconds(50));
    if (!slept) co_return;
  }
}

Service& add_service(Simulation& sim) {
  auto& service = sim.keep<Service>();
  for (std::size_t node = 0; node < service.starts.size(); ++node) {
    const std::string name = fmt::format("n{}", node + 1);
    sim.add_node(sim.add_host(name), name,
                 [&service, node](Env& env) { return serves(env, &service, node); });
  }
  return service;
}

Toy service_with(const std::string& kinds, const std::function<void(Simulation&, Service&)>& more) {
  Toy toy([more](Simulation& sim) { more(sim, add_service(sim)); }, FaultSet::parse(kinds).value(),
          seconds(6));
  toy.world.storage = toy.scenario.storage = true;
  return toy;
}

void count_served(Simulation& sim, Service& service) {
  sim.progress([&service] { return service.served; });
}

void name_leader(Simulation& sim, Service& service) {
  sim.role("leader", [&service] { return std::vector<ProcessId>(service.served > 0 ? 1 : 0, 2); });
}

struct FaultLog final : RunObserver {
  FaultLog(const Toy& toy, std::uint64_t seed) {
    totals = sim::run_world(toy.world, toy.scenario, seed, this).totals;
  }
  LogLevel level() const noexcept override { return LogLevel::error; }
  void follow(World& followed) override { world = &followed; }
  void fault_ended(const Fault& /*fault*/, const FaultScene& /*scene*/) override {}
  void fault_began(const Fault& fault, const FaultScene& scene, TimePoint /*until*/) override {
    first = std::min(first, world->now().time_since_epoch());
    lines.push_back(describe(fault, scene));
  }
  bool has(std::string_view one, std::string_view other = {}) const {
    return std::ranges::any_of(
        lines, [&](const std::string& line) { return line.contains(one) && line.contains(other); });
  }

  World* world = nullptr;
  Duration first = Duration::max();
  std::vector<std::string> lines;
  sim::RunTotals totals;
};

int seeds_of_60(const Toy& toy, const std::function<bool(const FaultLog&)>& is_counted) {
  int seeds = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) seeds += is_counted(FaultLog(toy, seed)) ? 1 : 0;
  return seeds;
}

bool hits_the_boot(const FaultLog& log) { return log.first < boot_time; }

}  // namespace

TEST_CASE("in most seeds, random faults wait for progress or for the holder of a role") {
  for (const auto declare : {&count_served, &name_leader}) {
    Toy toy = service_with("all", declare);
    const int early = seeds_of_60(toy, hits_the_boot);
    CHECK(early >= 2);
    CHECK(early <= 18);
    toy.scenario.profile.steady = true;
    CHECK(seeds_of_60(toy, hits_the_boot) > 45);
  }
}

TEST_CASE("faults with a window of their own do not wait") {
  Toy toy = service_with("pause", count_served);
  toy.scenario.profile.of(FaultKind::pause).until = milliseconds(100);
  toy.scenario.profile.at_steps = false;
  CHECK(seeds_of_60(toy, hits_the_boot) == 60);
}

TEST_CASE("a system that never works still gets faults, and does not pass") {
  const Toy toy = service_with("all", [](Simulation& sim, Service& /*service*/) {
    sim.progress([] { return std::uint64_t{0}; });
  });
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const FaultLog log(toy, seed);
    CHECK_FALSE(log.lines.empty());
    REQUIRE(log.totals.requirements.size() == 1);
    CHECK(log.totals.requirements[0].complaint.starts_with("the system never made progress"));
    CHECK(log.totals.requirements[0].met == 0);
  }
}

TEST_CASE("without options, faults hit a role, rare probes, all hosts and restarts") {
  const Toy toy = service_with("all", name_leader);
  std::map<std::string, int> seeds;
  constexpr std::array<std::array<std::string_view, 2>, 7> wanted{{
      {"isolate n3", "aimed at leader"},
      {"cut n3 -> ", "aimed at leader and all"},
      {" -> n3", "aimed at leader and all"},
      {"partition n3 <-> ", "aimed at leader and all"},
      {"power off", "aimed at all"},
      {" n2", "next \"rare\""},
      {"after its next start", "aimed at anyone"},
  }};
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const FaultLog log(toy, seed);
    for (const auto& [one, other] : wanted)
      seeds[fmt::format("{} {}", one, other)] += log.has(one, other) ? 1 : 0;
  }
  for (const auto& [line, count] : seeds) {
    INFO(line);
    CHECK(count >= 2);
  }
}

TEST_CASE("incidents respect the limits and the aims of the user") {
  Toy toy = service_with("crash,power-loss,partition,pause", name_leader);
  const auto hits_all = [](const FaultLog& log) { return log.has("power off", "aimed at all"); };
  CHECK(seeds_of_60(toy, hits_all) > 0);
  toy.scenario.profile.hosts_max = 1;
  CHECK(seeds_of_60(toy, hits_all) == 0);
  toy.scenario.profile = {.aim = {.targets = {"n1"}}};
  CHECK(seeds_of_60(toy, [](const FaultLog& log) { return log.has("aimed at"); }) == 0);
  toy = service_with("crash", name_leader);
  toy.scenario.profile.count_max = 1;
  CHECK(seeds_of_60(toy, [](const FaultLog& log) {
          return log.lines.size() == 1 || log.has("aimed at all");
        }) > 50);
  CHECK(seeds_of_60(toy, [](const FaultLog& log) { return log.lines.size() > 3; }) == 0);
}

TEST_CASE("themes leave more progress than steady faults") {
  Toy toy = service_with("all", count_served);
  const auto progress = [&toy] {
    std::uint64_t sum = 0;
    for (std::uint64_t seed = 1; seed <= 60; ++seed) sum += toy.run(seed).totals.depth.progress;
    return sum;
  };
  const std::uint64_t paced = progress();
  toy.scenario.profile.steady = true;
  CHECK(paced > progress());
}

TEST_CASE("power losses tear pages, unless that is turned off") {
  const auto tears = [](const FaultLog& log) {
    return log.totals.faults[FaultKind::torn_write].observed > 0;
  };
  for (const char* const kinds : {"all", "power-loss", "power-loss,torn-write"})
    CHECK(seeds_of_60(service_with(kinds, count_served), tears) >= 3);
  for (const char* const kinds : {"all,-torn-write", "power-loss,-torn-write"}) {
    CHECK(seeds_of_60(service_with(kinds, count_served), tears) == 0);
    CHECK(FaultSet::parse(kinds)->to_string() == kinds);
  }
}

TEST_CASE("a run whose faults have waited is the same with the list of its faults") {
  const Toy toy = service_with("all", [](Simulation& sim, Service& service) {
    count_served(sim, service);
    name_leader(sim, service);
    // An action that is scheduled while the faults wait.
    World& world = sim.world();
    world.at(TimePoint(milliseconds(1)), [&world] { world.at(TimePoint(seconds(5)), [] {}); });
  });
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    INFO(seed);
    const sim::Scenario listed = sim::spelled_out(toy.world, toy.scenario, seed);
    CHECK(sim::run_world(toy.world, listed, seed).trace_hash == toy.run(seed).trace_hash);
  }
}

TEST_CASE("a failure that needs a fault at a rare probe shrinks to a line that names the probe") {
  struct Watch final : Observer {
    explicit Watch(Simulation& of) : sim(of) {}
    void reached(ProcessId /*process*/, std::string_view name) override {
      if (name == "rare") rare_at = sim.world().now();
    }
    void process_ended(ProcessId process, bool killed) override {
      if (killed && process == 1 && rare_at == sim.world().now()) sim.violated("exposed", "n2");
    }
    Simulation& sim;
    std::optional<TimePoint> rare_at;
  };
  const Toy toy = service_with("crash,power-loss", [](Simulation& sim, Service& service) {
    count_served(sim, service);
    sim.world().add_observer(sim.keep<Watch>(sim));
  });
  std::uint64_t seed = 1;
  while (seed < 500 && toy.verdict(seed) == "passed") ++seed;
  sim::ShrinkOptions options;
  options.time_budget = Duration(0);
  const auto shrunk = sim::shrink(toy.world, toy.scenario, seed, options);
  REQUIRE(shrunk.has_value());
  REQUIRE(shrunk->scenario.listed->size() == 1);
  CHECK_THAT(shrunk->scenario.listed->front().line, contains_text("its next \"rare\""));
}

TEST_CASE("a run counts progress and probes before, during and after its faults") {
  const auto depth_with = [](const std::string& line) {
    Toy toy = service_with("none", [](Simulation& sim, Service& service) {
      count_served(sim, service);
      sim.eventually("serves", seconds(5),
                     [&sim] { return sim.world().now() > TimePoint(seconds(7)); });
    });
    toy.scenario.listed = {{"test", line}};
    return toy.run().totals.depth;
  };
  const sim::Depth mild = depth_with("1s pause n1 for 1s");
  CHECK(mild.runs_with_faults == 1);
  CHECK(mild.runs_with_progress == 1);
  CHECK(mild.progress_during > 200);
  CHECK(mild.progress > mild.progress_during + 60);
  CHECK(mild.probes ==
        std::vector<sim::ProbeDepth>{{"booting", 1, 0, 0}, {"served", 1, 1, 1}, {"rare", 0, 1, 0}});
  const sim::Depth dead = depth_with("1s kill all, restart in 5s");
  CHECK(dead.runs_with_faults == 1);
  CHECK(dead.runs_with_progress == 0);
}

}  // namespace piccolo::test
