// Runs that continue with another seed: faults, heal, and the unchanged part before.

#include <map>

#include "piccolo/node/world/cluster.hpp"
#include "property.hpp"
#include "toy.hpp"

namespace piccolo::test {
namespace {

using sim::Reseed;

// The part of the run before a moment.
struct SeenDraws {
  std::uint64_t hash = 0;  // of the trace at that time
  std::vector<std::string> before;
  std::vector<std::string> after;
  std::uint64_t final_hash = 0;
};

SeenDraws run_cluster(std::uint64_t seed, Duration moment, const std::optional<Reseed>& reseed) {
  SeenDraws seen;
  sim::WorldDescription world = sim::cluster_world();
  world.build = [&seen, moment, build = world.build](Simulation& sim) {
    build(sim);
    sim.world().at(TimePoint(moment) - Duration(1),
                   [&seen, &of = sim.world()] { seen.hash = of.trace().hash(); });
  };
  sim::LogPrinter story(
      [&seen](std::string_view line) {
        (seen.hash == 0 ? seen.before : seen.after).emplace_back(line);
      },
      LogLevel::trace);
  sim::Scenario scenario(world);
  scenario.duration = seconds(8);
  seen.final_hash = sim::run_world(world, scenario, seed, &story, reseed).trace_hash;
  return seen;
}

TEST_CASE("a reseed does not change the run before its moment") {
  int changed_in_recovery = 0;  // after mild faults, a run can be over by then
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    // One moment during the faults, and one after them.
    for (const Duration moment :
         {Duration(milliseconds(1)), Duration(milliseconds(3700)), Duration(milliseconds(8050))}) {
      const SeenDraws as_it_was = run_cluster(seed, moment, std::nullopt);
      const SeenDraws other = run_cluster(seed, moment, Reseed{moment, 1000 + seed});
      REQUIRE(as_it_was.hash != 0);
      CHECK(other.hash == as_it_was.hash);
      CHECK(other.before == as_it_was.before);
      const bool has_changed = other.final_hash != as_it_was.final_hash;
      if (moment < seconds(8)) CHECK(has_changed);
      if (moment > seconds(8) && has_changed) ++changed_in_recovery;
    }
  }
  CHECK(changed_in_recovery >= 9);
}

TEST_CASE("a reseeded run is reproducible and depends on the new seed") {
  const Duration moment = seconds(2);
  const SeenDraws once = run_cluster(3, moment, Reseed{moment, 5});
  CHECK(run_cluster(3, moment, Reseed{moment, 5}).final_hash == once.final_hash);
  CHECK(run_cluster(3, moment, Reseed{moment, 6}).final_hash != once.final_hash);
}

std::vector<std::string> faults_of(const Toy& toy, std::uint64_t seed,
                                   const std::optional<Reseed>& reseed) {
  std::vector<std::string> faults;
  sim::LogPrinter story(
      [&faults](std::string_view line) {
        if (line.find("fault: ") != std::string_view::npos) faults.emplace_back(line);
      },
      LogLevel::info);
  sim::run_world(toy.world, toy.scenario, seed, &story, reseed);
  return faults;
}

Toy three_idle(const FaultSet& faults) {
  return Toy(
      [](Simulation& sim) {
        for (const char* const name : {"n1", "n2", "n3"}) {
          sim.add_node(sim.add_host(name), name, [](Env& env) { return idles(env); });
        }
      },
      faults, seconds(20));
}

TEST_CASE("a reseed keeps faults that have begun and replaces the others") {
  const Toy toy = three_idle(FaultSet::all());
  const Duration moment = seconds(9);
  int different = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const auto plain = faults_of(toy, seed, std::nullopt);
    const auto other = faults_of(toy, seed, Reseed{moment, 77});
    const auto early = [moment](const std::string& line) {
      return std::stod(line) * 1e9 < static_cast<double>(moment.count());
    };
    std::vector<std::string> plain_early;
    std::vector<std::string> other_early;
    std::copy_if(plain.begin(), plain.end(), std::back_inserter(plain_early), early);
    std::copy_if(other.begin(), other.end(), std::back_inserter(other_early), early);
    CHECK(plain_early == other_early);
    if (plain != other) ++different;
    // Every fault that begins also ends, and each line has at most one end.
    std::map<std::string, int> open;
    for (const std::string& line : other) {
      const std::string text = line.substr(line.find("fault: ") + 7);
      open[text.starts_with("ended: ") ? text.substr(7) : text] +=
          text.starts_with("ended: ") ? -1 : 1;
    }
    for (const auto& [text, count] : open) {
      const bool lasts = text.find(" for ") != std::string::npos;
      CHECK((count == 0 || !lasts));
    }
  }
  CHECK(different > 15);
}

TEST_CASE("a reseed keeps listed faults") {
  Toy toy = three_idle(FaultSet::none());
  toy.scenario.listed = {
      {"1", "2s isolate n1 for 3s"}, {"2", "4s cut n2 -> n3 for 8s"}, {"3", "9s pause n2 for 1s"}};
  CHECK(faults_of(toy, 1, Reseed{seconds(5), 9}) == faults_of(toy, 1, std::nullopt));
  CHECK(faults_of(toy, 1, std::nullopt).size() == 6);
}

TEST_CASE("a reseed after the end has no effect") {
  const Toy toy = three_idle(FaultSet::all());
  const auto plain = toy.run(4);
  const auto late = sim::run_world(toy.world, toy.scenario, 4, nullptr,
                                   Reseed{plain.totals.virtual_time + seconds(1), 9});
  CHECK(late.trace_hash == plain.trace_hash);
}

// The core is drawn at the time of the heal.
TEST_CASE("the new seed draws the core of a reseeded run") {
  const Toy toy(
      [](Simulation& sim) {
        for (const char* const name : {"n1", "n2", "n3"}) {
          sim.add_node(sim.add_host(name), name, [](Env& env) { return idles(env); });
        }
        sim.core_of(1);
      },
      FaultSet::all(), seconds(20));
  const auto heal = [&toy](const std::optional<Reseed>& reseed) {
    std::string text;
    sim::LogPrinter story(
        [&text](std::string_view line) {
          if (line.find("checking `eventually`") != std::string_view::npos) text = line;
        },
        LogLevel::info);
    sim::run_world(toy.world, toy.scenario, 1, &story, reseed);
    return text;
  };
  int different = 0;
  for (std::uint64_t seed = 100; seed < 120; ++seed) {
    if (heal(Reseed{seconds(19), seed}) != heal(std::nullopt)) ++different;
    CHECK(heal(Reseed{seconds(21), seed}) == heal(std::nullopt));
  }
  CHECK(different > 10);
}

}  // namespace
}  // namespace piccolo::test
