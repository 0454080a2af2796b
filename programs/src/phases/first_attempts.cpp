#include "first_attempts.hpp"

#include <algorithm>

#include "health/health_facts.hpp"
#include "workers/runner.hpp"

namespace piccolo::programs {
namespace {

constexpr Duration longest_measured_test = std::chrono::minutes(15);

}  // namespace

FirstAttempts::FirstAttempts(sim::Simulation& simulation, const HealthFacts& facts)
    : world_(simulation.world()) {
  world_.add_observer(*this);
  const std::vector<RunProcesses::Client>& clients = facts.processes.clients;
  for (const RunProcesses::Client& client : clients) {
    if (client.must_succeed) awaited_.insert(client.run);
  }
  simulation.eventually("each test finishes", longest_measured_test, [this, &clients] {
    return awaited_.empty() && std::ranges::none_of(clients, [this](const auto& each) {
             return each.ends_by_itself && world_.running(each.run);
           });
  });
}

void FirstAttempts::program_exited(ProcessId process, int code) {
  if (code == 0 || world_.now() >= TimePoint(default_recovery_timeout)) awaited_.erase(process);
}

// A disturbed attempt waits for its timeouts, so it may take twice as long.
Duration MeasuredTests::recovery_timeout() const {
  constexpr int attempts = 4;
  return std::max<Duration>(default_recovery_timeout,
                            std::chrono::ceil<std::chrono::seconds>(attempts * longest));
}

MeasuredTests measure_tests(
    sim::WorldDescription world, sim::Scenario scenario, std::size_t variants, Duration patience,
    const std::function<void(sim::Simulation&, std::size_t variant)>& build) {
  scenario.duration = std::chrono::milliseconds(1);
  scenario.recovery_timeout.reset();
  scenario.repro.reset();
  scenario.branches.clear();
  MeasuredTests measured;
  for (std::size_t variant = 0; variant < variants; ++variant) {
    world.build = [&build, variant](sim::Simulation& simulation) { build(simulation, variant); };
    const sim::RunResult run =
        sim::Runner({world, scenario}, {.patience = patience, .ends_slow_runs = true})
            .run({.seed = 1, .is_without_faults = true, .until = sim::RunEnd::recovery})
            .result;
    for (const sim::RunTotals::Attempts& each : run.totals.attempts)
      measured.longest = std::max(measured.longest, each.longest);
    if (!measured.failure) measured.failure = run.violation;
  }
  return measured;
}

}  // namespace piccolo::programs
