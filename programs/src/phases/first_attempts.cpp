#include "first_attempts.hpp"

#include <algorithm>
#include <utility>

#include "health/health_facts.hpp"
#include "health/suite_passes.hpp"
#include "sweep/pass_text.hpp"
#include "sweep/sweep_survey.hpp"
#include "workers/runner.hpp"

namespace piccolo::programs {
namespace {

constexpr Duration longest_measured_test = std::chrono::minutes(15);
constexpr int surveyed_passes_max = 3;
constexpr const char* pass_observation = "the pass of the suites";

// Null if no request has left its host, because faults then have no link to hit.
std::shared_ptr<const detail::SuitePass> scheduled_pass(const std::string& text,
                                                        std::uint32_t given_passes) {
  auto pass = std::make_shared<detail::SuitePass>(pass_in(text));
  pass->has_given_passes = given_passes > 0;
  for (detail::SuiteSweep& each : pass->sweeps) {
    if (given_passes > 0) each.passes_max = std::min(each.passes_max, given_passes);
    each.make_schedule();
  }
  const auto is_local = [](const detail::SuitePass::Link& each) {
    return each.caller == each.server;
  };
  return std::ranges::all_of(pass->links, is_local) ? nullptr : pass;
}

}  // namespace

FirstAttempts::FirstAttempts(sim::Simulation& simulation, const HealthFacts& facts,
                             const SuitePasses& passes, bool is_survey)
    : world_(simulation.world()) {
  world_.add_observer(*this);
  const std::vector<RunProcesses::Client>& clients = facts.processes.clients;
  for (const RunProcesses::Client& client : clients) {
    if (client.must_succeed) awaited_.insert(client.run);
  }
  const SweepSurvey* const survey =
      is_survey ? &simulation.keep<SweepSurvey>(simulation, facts, passes) : nullptr;
  simulation.observe(pass_observation, [survey] {
    const auto pass = survey != nullptr ? survey->result() : std::nullopt;
    return pass ? text_of_pass(*pass) : "";
  });
  // A suite that takes longer needs a `recovery_timeout` of its own anyway.
  const Duration limit =
      std::max(longest_measured_test, simulation.scenario().recovery_timeout.value_or(Duration(0)));
  const int passes_max = survey != nullptr ? surveyed_passes_max : 1;
  simulation.eventually("each test finishes", passes_max * limit, [this, &clients, survey] {
    return awaited_.empty() && (survey == nullptr || survey->is_done()) &&
           std::ranges::none_of(clients, [this](const auto& each) {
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

bool may_be_paced(const sim::Scenario& scenario) {
  return !scenario.duration && sim::draws_sizes(scenario) && !scenario.faults.empty() &&
         std::ranges::any_of(scenario.programs.clients, is_test_suite);
}

MeasuredTests measure_tests(sim::WorldDescription world, sim::Scenario scenario,
                            std::size_t variants, const sim::RunLimit& limit,
                            const std::function<void(sim::Simulation&, Measurement)>& build) {
  const bool is_paced = may_be_paced(scenario);
  if (is_paced && !scenario.link) scenario.link = LatencyModel{.base = detail::paced_latency};
  scenario.duration = std::chrono::milliseconds(1);
  const std::uint32_t given_passes = std::exchange(scenario.passes, 0);
  if (scenario.recovery_timeout <= longest_measured_test) scenario.recovery_timeout.reset();
  scenario.repro.reset();
  scenario.branches.clear();
  scenario.same_order = 0;
  MeasuredTests measured;
  const auto measure = [&](Measurement which) {
    world.build = [&build, which](sim::Simulation& simulation) { build(simulation, which); };
    const Duration patience = limit.patience * (which.is_survey ? surveyed_passes_max : 1);
    const sim::RunResult run =
        sim::Runner({world, scenario},
                    {.patience = patience, .ends_slow_runs = limit.ends_slow_runs})
            .run({.seed = 1, .is_without_faults = true, .until = sim::RunEnd::recovery})
            .result;
    std::shared_ptr<const detail::SuitePass> pass;
    for (const sim::RunTotals::Observation& each : run.totals.observations) {
      if (each.name == pass_observation) pass = scheduled_pass(each.value, given_passes);
    }
    if (scenario.same_order > 0) return pass;
    for (const sim::RunTotals::Attempts& each : run.totals.attempts)
      measured.longest = std::max(measured.longest, each.longest);
    if (!measured.failure) measured.failure = run.violation;
    return pass;
  };
  if (variants > 0) measured.pass = measure({0, is_paced});
  for (std::size_t variant = 1; variant < variants; ++variant) measure({variant, false});
  if (measured.pass && std::ranges::any_of(measured.pass->sweeps, &SuiteSweep::is_by_kind)) {
    scenario.same_order = 1;
    if (auto pass = measure({0, true}); pass && pass->same_order > 0)
      measured.pass = std::move(pass);
  }
  return measured;
}

}  // namespace piccolo::programs
