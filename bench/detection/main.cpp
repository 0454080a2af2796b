// The CPU time until a campaign with default settings finds a bug, for the zoo and for Piccolo's
// own node. The defaults should be judged by this rather than by seeds per second.
//
//   ./dev bench bugs detection [--bases 10] [--most 2000] [--nodes N] [--duration D] [--steady]
//                              [BUG...]

#include <fmt/format.h>

#include <algorithm>
#include <climits>
#include <cmath>
#include <cstdio>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "../../tests/sim/broken_nodes.hpp"
#include "piccolo/node/world/cluster.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "search.hpp"
#include "zoo.hpp"

namespace piccolo::bench {
namespace {

struct Options {
  std::vector<std::string> bugs;  // prefixes of their names; all if empty
  std::uint64_t bases = 10;
  std::uint64_t most = 2000;            // seeds per base
  std::optional<std::string> nodes;     // if not drawn by the seeds
  std::optional<std::string> duration;  // the same
  bool steady = false;
};

std::vector<sim::WorldDescription> all_bugs() {
  std::vector<sim::WorldDescription> bugs;
  for (zoo::Specimen& specimen : zoo::all_specimens()) bugs.push_back(std::move(specimen.broken));
  for (const test::BrokenNode& broken : test::broken_nodes()) {
    bugs.push_back(sim::cluster_world(broken.parts));
    bugs.back().name = fmt::format("node {}", broken.name);
  }
  return bugs;
}

sim::Scenario scenario_of(const sim::WorldDescription& world, const Options& options) {
  sim::Scenario scenario(world);
  scenario.profile.steady = options.steady;
  if (options.duration) scenario.duration = parse_duration(*options.duration).value();
  if (options.nodes && scenario.parameters.has("nodes")) {
    const auto set = scenario.parameters.set("nodes", *options.nodes);
    if (!set) throw std::invalid_argument("--" + set.error());
  }
  return scenario;
}

// The results of all searches for one bug.
struct Effort {
  std::uint64_t found = 0;
  std::uint64_t seeds = 0;
  double cpu_seconds = 0;
};

Effort effort(const sim::WorldDescription& world, const Options& options) {
  const sim::Scenario scenario = scenario_of(world, options);
  Effort all;
  for (std::uint64_t base = 0; base < options.bases; ++base) {
    const Search one = search(world, scenario, base * base_distance, options.most);
    all.found += one.found ? 1 : 0;
    all.seeds += one.seeds;
    all.cpu_seconds += one.cpu_seconds;
  }
  return all;
}

void print(const std::string& name, std::uint64_t searches, const Effort& effort) {
  const auto detections = static_cast<double>(std::max<std::uint64_t>(effort.found, 1));
  fmt::print("{:<58} {:>5}/{:<4} {:>9.1f} {:>9.2f}\n", name, effort.found, searches,
             static_cast<double>(effort.seeds) / detections,
             effort.cpu_seconds * 1000 / detections);
  static_cast<void>(std::fflush(stdout));
}

int run(int argc, char** argv) {
  Options options;
  args::Command app("How much CPU time it takes until a campaign finds a bug", "detection_bench");
  app.add_option("BUG", options.bugs, "Prefixes of names; default: all");
  app.add_option("--bases", options.bases, "Searches for each bug")->check_range(1, 1000);
  app.add_option("--most", options.most, "Seeds of a search")->check_range(1, INT_MAX);
  app.add_option("--nodes", options.nodes, "Nodes, where the world has that parameter");
  app.add_option("--duration", options.duration, "Virtual time in which faults strike")
      ->check([](const std::string& text) {
        return parse_duration(text) ? std::string() : "not a duration; use one such as 10s";
      });
  app.add_flag("--steady", options.steady, "Faults at an even rate, without incidents");
  if (const auto exit_code = app.parse_or_report(argc, argv)) return *exit_code;
  fmt::print("{:<58} {:>10} {:>9} {:>9}\n", "bug", "found", "seeds", "CPU ms");
  Effort total;
  double logarithms = 0;
  std::uint64_t bugs = 0;
  for (const sim::WorldDescription& bug : all_bugs()) {
    const auto begins = [&](const std::string& prefix) { return bug.name.starts_with(prefix); };
    if (!options.bugs.empty() && std::ranges::none_of(options.bugs, begins)) continue;
    const Effort one = effort(bug, options);
    print(bug.name, options.bases, one);
    total.found += one.found;
    total.seeds += one.seeds;
    total.cpu_seconds += one.cpu_seconds;
    logarithms +=
        std::log(one.cpu_seconds / static_cast<double>(std::max<std::uint64_t>(one.found, 1)));
    ++bugs;
  }
  print("a detection, on average", bugs * options.bases, total);
  fmt::print("{:<58} {:>30.2f}\n", "geometric mean over the bugs",
             1000 * std::exp(logarithms / static_cast<double>(std::max<std::uint64_t>(bugs, 1))));
  return 0;
}

}  // namespace
}  // namespace piccolo::bench

int main(int argc, char** argv) { return piccolo::bench::run(argc, argv); }
