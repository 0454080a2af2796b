#include "piccolo/sim/fault_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "cluster.hpp"
#include "piccolo/node/parts.hpp"
#include "property.hpp"
#include "sanitized.hpp"

namespace piccolo::test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// All but `upgrade`, which has no rate and needs an upgradable node: aimed_faults_test.cpp.
constexpr std::size_t drawn_kinds = static_cast<std::size_t>(FaultKind::upgrade);

FaultSet some_faults(std::uint64_t bits) {
  FaultSet set;
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    if ((bits >> kind & 1U) != 0) set.add(static_cast<FaultKind>(kind));
  }
  return set;
}

// Also those that `FaultSet::all` leaves out.
FaultSet every_kind() { return some_faults(UINT64_MAX); }

FaultScene scene_of(std::uint32_t nodes, Duration duration, std::uint32_t per_host = 1) {
  FaultScene scene;
  for (std::uint32_t node = 0; node < nodes; ++node) {
    scene.processes.push_back(fmt::format("n{}", node + 1));
    scene.host_of.push_back(node / per_host);
    if (node % per_host == 0) {
      scene.hosts.push_back(fmt::format("{}{}", per_host == 1 ? "n" : "h", node / per_host + 1));
    }
  }
  scene.duration = duration;
  return scene;
}

FaultSet only_kind(FaultKind kind) {
  FaultSet set;
  set.add(kind);
  return set;
}

// A valid profile, for rapidcheck.
FaultProfile with_swarm() {
  FaultProfile profile;
  profile.swarm = true;
  return profile;
}

FaultProfile any_profile() {
  FaultProfile profile;
  profile.swarm = *rc::gen::arbitrary<bool>();
  for (KindProfile& kind : profile.kinds) {
    if (*rc::gen::arbitrary<bool>()) {
      kind.rate = FaultRate{*rc::gen::inRange(0U, 100U), seconds(*rc::gen::inRange(10, 100))};
    }
    kind.from = milliseconds(*rc::gen::inRange(0, 10'000));
    if (*rc::gen::arbitrary<bool>()) {
      kind.until = kind.from + milliseconds(*rc::gen::inRange(1, 60'000));
    }
  }
  return profile;
}

std::vector<std::string> lines_of(const FaultPlan& plan, const FaultScene& scene, FaultKind kind) {
  std::vector<std::string> lines;
  for (const Fault& fault : plan) {
    if (fault.kind == kind) lines.push_back(to_line(fault, scene));
  }
  return lines;
}

// Under a sanitizer, a few seeds must suffice, but each kind still takes effect. Sanitizers find
// errors in the code of the kinds, which does not depend on the seeds.
constexpr std::uint64_t seeds_alone = sanitized ? 12 : 30;

FaultCount counted_alone(FaultKind kind, const NodeParts& parts) {
  Cluster cluster(parts);
  cluster.scenario.faults = only_kind(kind);
  // Healing only a core would add faults.
  cluster.scenario.heal = sim::Heal::all;
  const sim::CampaignResult result = cluster.run_all({1, seeds_alone});
  CHECK(result.failed == 0);
  for (std::size_t other = 0; other < fault_kinds; ++other) {
    if (static_cast<FaultKind>(other) == kind) continue;
    CHECK(result.totals.faults[static_cast<FaultKind>(other)].injected == 0);
    CHECK(result.totals.faults[static_cast<FaultKind>(other)].observed == 0);
  }
  return result.totals.faults[kind];
}

// Piccolo's node never reads the wall clock. This one reads it for every stream.
Task<void> stamp_and_echo(Env& env, Stream stream, NodeState& node) {
  env.log.info("at {}", env.clock.wall_now().time_since_epoch().count());
  co_await echo_connection(env, std::move(stream), node);
}

}  // namespace

TEST_CASE("a printed set of faults parses back to the same set") {
  rc::prop("for every set", [] {
    const auto bits = *rc::gen::inRange(std::uint64_t{0}, std::uint64_t{1} << fault_kinds);
    const FaultSet set = some_faults(bits);
    const auto again = FaultSet::parse(set.to_string());
    RC_ASSERT(again.has_value());
    RC_ASSERT(*again == set);
  });
  CHECK(FaultSet::parse("all").value() == FaultSet::all());
}

TEST_CASE("an unknown kind of fault is named in the error") {
  CHECK(FaultSet::parse("refuse,hupp").error().find("`hupp`") != std::string::npos);
  CHECK_FALSE(FaultSet::parse("").has_value());
  CHECK_FALSE(FaultSet::parse("refuse,").has_value());
}

TEST_CASE("a list of kinds is none, some, all, or all except some") {
  for (const char* const text : {"none,hup", "hup,none", "all,none", "all,hup", "hup,all", "-hup",
                                 "hup,-crash", "all,-none", "none,none", "all,all"}) {
    INFO(text);
    CHECK_FALSE(FaultSet::parse(text).has_value());
  }
  const FaultSet all_but = FaultSet::parse("all,-hup,-crash").value();
  CHECK_FALSE(all_but.has(FaultKind::hup));
  CHECK_FALSE(all_but.has(FaultKind::crash));
  CHECK(all_but.has(FaultKind::refuse));
  CHECK(FaultSet::parse("none").value().empty());
}

TEST_CASE("all faults of a plan end in time and do not contradict each other") {
  rc::prop("for every seed, size and profile", [](std::uint64_t seed) {
    const auto nodes = *rc::gen::inRange(1U, 9U);
    const auto per_host = *rc::gen::inRange(1U, 3U);
    const FaultScene scene = scene_of(nodes, seconds(*rc::gen::inRange(1, 120)), per_host);
    const FaultPlan plan = draw_fault_plan(scene, every_kind(), seed, any_profile());
    RC_ASSERT(std::is_sorted(plan.begin(), plan.end(),
                             [](const auto& a, const auto& b) { return a.at < b.at; }));
    for (auto fault = plan.begin(); fault != plan.end(); ++fault) {
      RC_ASSERT(complaint_about(*fault, scene) == "");
      RC_ASSERT(fault->at + fault->lasting <= scene.duration);
      for (auto other = plan.begin(); other != fault; ++other) {
        RC_ASSERT(contradiction(*other, *fault, scene) == "");
      }
    }
  });
}

TEST_CASE("disabling one kind of fault does not change the faults of others") {
  rc::prop("for every seed", [](std::uint64_t seed) {
    const auto bits = *rc::gen::inRange(std::uint64_t{0}, std::uint64_t{1} << fault_kinds);
    const FaultScene scene = scene_of(5, seconds(30));
    const FaultPlan all = draw_fault_plan(scene, every_kind(), seed, with_swarm());
    const FaultPlan some = draw_fault_plan(scene, some_faults(bits), seed, with_swarm());
    for (std::size_t index = 0; index < drawn_kinds; ++index) {
      const auto kind = static_cast<FaultKind>(index);
      const auto expected =
          some_faults(bits).has(kind) ? lines_of(all, scene, kind) : std::vector<std::string>();
      RC_ASSERT(lines_of(some, scene, kind) == expected);
    }
  });
}

TEST_CASE("the profile of one kind of fault does not change the faults of others") {
  rc::prop("for every seed", [](std::uint64_t seed) {
    const FaultScene scene = scene_of(5, seconds(30));
    FaultProfile profile = with_swarm();
    const FaultPlan before = draw_fault_plan(scene, every_kind(), seed, profile);
    const auto changed = static_cast<FaultKind>(*rc::gen::inRange(std::size_t{0}, drawn_kinds));
    profile.of(changed) = any_profile().of(changed);
    const FaultPlan after = draw_fault_plan(scene, every_kind(), seed, profile);
    for (std::size_t index = 0; index < drawn_kinds; ++index) {
      const auto kind = static_cast<FaultKind>(index);
      if (kind == changed) continue;
      RC_ASSERT(lines_of(after, scene, kind) == lines_of(before, scene, kind));
    }
  });
}

TEST_CASE("seeds have different kinds of faults, and most seeds lack any given kind") {
  const FaultScene scene = scene_of(5, seconds(30));
  std::set<std::uint64_t> subsets;
  std::array<std::uint64_t, drawn_kinds> with{};
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    std::uint64_t subset = 0;
    for (const Fault& fault : draw_fault_plan(scene, every_kind(), seed, with_swarm())) {
      subset |= std::uint64_t{1} << static_cast<unsigned>(fault.kind);
    }
    subsets.insert(subset);
    for (std::size_t kind = 0; kind < drawn_kinds; ++kind) with[kind] += subset >> kind & 1U;
  }
  CHECK(subsets.size() > 195);
  // The expected value is 80.
  for (const std::uint64_t seeds : with) CHECK((seeds > 50 && seeds < 110));
}

TEST_CASE("the intensity of a kind of fault varies between seeds by a factor of ten") {
  if (sanitized) return skip("600 plans of each kind take too long with a sanitizer");
  const FaultScene scene = scene_of(5, seconds(30));
  for (std::size_t index = 0; index < drawn_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    INFO(fault_kind_name(kind));
    std::vector<std::size_t> counts;
    std::vector<Duration> longest;  // of seeds with ten or more faults
    for (std::uint64_t seed = 1; seed <= 600; ++seed) {
      const FaultPlan plan = draw_fault_plan(scene, only_kind(kind), seed, with_swarm());
      if (plan.empty()) continue;
      counts.push_back(plan.size());
      if (plan.size() < 10) continue;
      longest.push_back(
          std::max_element(plan.begin(), plan.end(), [](const auto& a, const auto& b) {
            return a.lasting < b.lasting;
          })->lasting);
    }
    CHECK(*std::min_element(counts.begin(), counts.end()) == 1);
    CHECK(*std::max_element(counts.begin(), counts.end()) >= 20);
    CHECK(std::count_if(counts.begin(), counts.end(), [](auto count) { return count <= 2; }) > 50);
    // Without a duration. That of a hang-up only says how long it waits for a message.
    if (*std::max_element(longest.begin(), longest.end()) == Duration(0) || kind == FaultKind::hup)
      continue;
    // If each duration were drawn independently, all ten would hardly ever be short.
    CHECK(*std::min_element(longest.begin(), longest.end()) < milliseconds(400));
    CHECK(*std::max_element(longest.begin(), longest.end()) > seconds(5));
  }
}

TEST_CASE("the average number of faults per seed stays affordable") {
  const FaultScene scene = scene_of(5, seconds(30));
  std::size_t faults = 0;
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    faults += draw_fault_plan(scene, every_kind(), seed, with_swarm()).size();
  }
  CHECK(faults > 30'000);
  CHECK(faults < 85'000);
}

TEST_CASE("with steady faults, every seed has all kinds at medium intensity") {
  FaultProfile profile;
  profile.steady = true;
  rc::prop("for every seed and duration", [&](std::uint64_t seed) {
    const auto duration = seconds(*rc::gen::inRange(1, 120));
    const FaultScene scene = scene_of(5, duration);
    const FaultPlan plan = draw_fault_plan(scene, every_kind(), seed, profile);
    for (std::size_t index = 0; index < drawn_kinds; ++index) {
      const auto count = std::count_if(plan.begin(), plan.end(), [&](const Fault& fault) {
        return fault.kind == static_cast<FaultKind>(index);
      });
      RC_ASSERT(count >= 1);
      RC_ASSERT(count <= duration / seconds(6) + 1);
    }
  });
}

TEST_CASE("faults begin within the time window of their kind") {
  rc::prop("for every seed and window", [](std::uint64_t seed) {
    const auto kind = static_cast<FaultKind>(*rc::gen::inRange(std::size_t{0}, drawn_kinds));
    FaultProfile profile;
    profile.swarm = *rc::gen::arbitrary<bool>();
    KindProfile& window = profile.of(kind);
    window.from = milliseconds(*rc::gen::inRange(0, 40'000));
    window.until = window.from + Duration(*rc::gen::element(1, 1000, 2'000'000'000));
    const FaultPlan plan =
        draw_fault_plan(scene_of(5, seconds(30)), only_kind(kind), seed, profile);
    for (const Fault& fault : plan) {
      RC_ASSERT(fault.at >= window.from);
      RC_ASSERT(fault.at < window.until);
    }
    const bool within = window.from < seconds(29);
    if (!profile.swarm && within) RC_ASSERT(!plan.empty());
    if (window.from >= seconds(30)) RC_ASSERT(plan.empty());
  });
}

TEST_CASE("a configured rate applies to every seed that has the kind of fault") {
  rc::prop("for every rate and window", [](std::uint64_t seed) {
    const FaultScene scene = scene_of(5, seconds(60));
    const auto kind = FaultKind::loss;  // losses can overlap, so none is omitted
    FaultProfile profile;
    profile.swarm = *rc::gen::arbitrary<bool>();
    const auto count = *rc::gen::inRange(0U, 200U);
    const auto per = seconds(*rc::gen::inRange(2, 200));
    profile.of(kind).rate = FaultRate{count, per};
    profile.of(kind).from = seconds(*rc::gen::inRange(0, 30));
    profile.of(kind).until = seconds(*rc::gen::inRange(31, 60));
    const auto drawn = draw_fault_plan(scene, only_kind(kind), seed, profile).size();
    const auto length = profile.of(kind).until - profile.of(kind).from;
    const auto whole = static_cast<std::size_t>(count * length.count() / Duration(per).count());
    if (profile.swarm && drawn == 0) return;
    RC_ASSERT(drawn >= whole);
    RC_ASSERT(drawn <= whole + 1);
  });
}

TEST_CASE("a rate below one fault per run is correct on average") {
  const FaultScene scene = scene_of(5, seconds(30));
  FaultProfile profile;
  profile.of(FaultKind::crash).rate = FaultRate{1, seconds(120)};
  for (const bool swarm : {false, true}) {
    profile.swarm = swarm;
    std::size_t faults = 0;
    for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
      faults += draw_fault_plan(scene, only_kind(FaultKind::crash), seed, profile).size();
    }
    // The expected value is 500. With swarm, only two fifths of the seeds have this kind.
    const std::size_t expected = swarm ? 200 : 500;
    CHECK(faults > expected * 4 / 5);
    CHECK(faults < expected * 6 / 5);
  }
}

TEST_CASE("an invalid profile is refused with a fix") {
  CHECK(complaint_about(KindProfile()) == "");
  CHECK(complaint_about({.rate = FaultRate{0, seconds(1)}}) == "");
  CHECK(complaint_about({.rate = FaultRate{100, seconds(1)}}) == "");
  CHECK(complaint_about({.rate = FaultRate{101, seconds(1)}}) ==
        "101 faults in 1s are too many; use at most one per 10ms");
  CHECK(complaint_about({.rate = FaultRate{1, seconds(0)}}) ==
        "a rate of 1 in 0s is not valid; use a duration such as 1m");
  CHECK(complaint_about({.from = seconds(-1)}) == "faults cannot begin before 0s; use 0s or more");
  CHECK(complaint_about({.from = seconds(3), .until = seconds(3)}) ==
        "faults cannot begin at or after 3s and before 3s; use a later end");
}

TEST_CASE("every form of every kind of fault is drawn by some seed") {
  const FaultScene scene = scene_of(5, seconds(30));
  std::set<std::pair<FaultKind, int>> drawn;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    for (const Fault& fault : draw_fault_plan(scene, every_kind(), seed, with_swarm())) {
      drawn.insert({fault.kind, fault.form});
    }
  }
  for (std::size_t index = 0; index < drawn_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    for (int form = 0; form < static_cast<int>(fault_lines(kind).size()); ++form) {
      // Taking a port without restarting its owner has no effect, so only lists use it.
      if (kind == FaultKind::port_taken && form == 0) continue;
      // The number of a connect is only known after a run.
      if (kind == FaultKind::refuse && form == 1) continue;
      // A random hang-up selects any existing stream. Only lists name the hosts.
      if (kind == FaultKind::hup && form < 2) continue;
      // Only themes stall a thread, and only that of an existing program.
      if (kind == FaultKind::pause && form == 1) continue;
      // Which losses there are is only known after a run.
      if (kind == FaultKind::power_loss && form > 0) continue;
      const std::string line = fault_lines(kind)[static_cast<std::size_t>(form)];
      // These come with the network of a seed, and not with its plan.
      if (line.contains("all links")) continue;
      // This scene has no shared names: see service/members_test.cpp.
      if (line.starts_with("groups of")) continue;
      // A run makes this of a hang-up inside a reply to a test: see run/promises_test.py.
      if (line.contains("before a message")) continue;
      // Only a sweep knows the stream: see run/sweep_test.py.
      if (line.contains("that stream")) continue;
      INFO(line);
      CHECK(drawn.contains({kind, form}));
    }
  }
}

TEST_CASE("each kind of fault alone takes effect within 30 seeds, which pass") {
  if (sanitized) WARN("sanitized: " << seeds_alone << " of the 30 seeds of each kind");
  for (std::size_t index = 0; index < drawn_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    INFO(fault_kind_name(kind));
    const FaultCount count = counted_alone(kind, NodeParts());
    CHECK(count.injected > 0);
    // Piccolo's node never reads the wall clock, and has no files.
    if (kind == FaultKind::clock_step || kind >= FaultKind::slow_disk) {
      CHECK(count.observed == 0);
    } else {
      CHECK(count.observed > 0);
    }
  }
}

TEST_CASE("a clock step affects a node that reads the wall clock") {
  NodeParts parts;
  parts.echo = &stamp_and_echo;
  CHECK(counted_alone(FaultKind::clock_step, parts).observed > 0);
}

TEST_CASE("without faults, no connect is refused, fails or times out") {
  Cluster cluster(5, FaultSet::none());
  cluster.scenario.heal = sim::Heal::all;
  const sim::CampaignResult result = cluster.run_all({1, 60});
  CHECK(result.failed == 0);
  CHECK(count(result.totals, "connects timed out") == 0);
  CHECK(count(result.totals, "processes started, restarts included") == 60 * 5);
  CHECK(count(result.totals, "messages echoed") > 60 * 20);
}

}  // namespace piccolo::test
