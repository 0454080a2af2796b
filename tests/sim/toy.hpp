#pragma once

// Small worlds for tests of the library. They run for a second, without faults unless a test
// enables some.

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/sim/detail/log_printer.hpp"
#include "piccolo/sim/run_world.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::test {

using sim::Simulation;
using std::chrono::milliseconds;
using std::chrono::seconds;

struct Toy {
  using Build = std::function<void(Simulation&)>;

  explicit Toy(Build build, const FaultSet& faults = FaultSet::none(),
               Duration duration = seconds(1))
      : world(description(std::move(build), faults, duration)), scenario(world) {
    scenario.duration = duration;
  }

  sim::RunResult run(std::uint64_t seed = 1, sim::LogPrinter* log = nullptr) const {
    return sim::run_world(world, scenario, seed, log);
  }
  // The violated invariant, or "passed".
  std::string verdict(std::uint64_t seed = 1) const {
    const auto violation = run(seed).violation;
    return violation ? violation->invariant : "passed";
  }
  // The log of the run, line by line.
  std::vector<std::string> story(std::uint64_t seed = 1) const {
    std::vector<std::string> lines;
    sim::LogPrinter printer([&lines](std::string_view line) { lines.emplace_back(line); },
                            LogLevel::info);
    run(seed, &printer);
    return lines;
  }

  sim::WorldDescription world;
  sim::Scenario scenario;

 private:
  static sim::WorldDescription description(Build build, const FaultSet& faults, Duration duration) {
    sim::WorldDescription of;
    of.name = "toy";
    of.build = std::move(build);
    of.faults = faults;
    of.duration = duration;
    return of;
  }
};

// State that the programs of these worlds share with the invariants.
struct Ticker {
  int ticks = 0;
  Duration stopped_at{0};
};

// Ticks every tenth of a second until it is stopped.
inline Task<void> ticks(Env& env, Ticker* ticker) {
  for (;;) {
    const auto slept = co_await env.clock.sleep_for(milliseconds(100));
    if (!slept) break;
    ++ticker->ticks;
  }
  ticker->stopped_at = env.clock.now().time_since_epoch();
}

// Adds one such program.
inline Ticker& add_ticker(Simulation& sim) {
  auto& ticker = sim.keep<Ticker>();
  sim.add_node(sim.add_host("n1"), "n1", [&ticker](Env& env) { return ticks(env, &ticker); });
  return ticker;
}

// Does nothing until it is stopped.
inline Task<void> idles(Env& env) {
  for (;;) {
    const auto slept = co_await env.clock.sleep_for(std::chrono::hours(1));
    if (!slept) co_return;
  }
}

}  // namespace piccolo::test
