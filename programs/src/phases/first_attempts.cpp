#include "first_attempts.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "health/health_facts.hpp"
#include "health/suite_passes.hpp"
#include "workers/runner.hpp"

namespace piccolo::programs {
namespace {

constexpr Duration longest_measured_test = std::chrono::minutes(15);
constexpr const char* pass_observation = "the pass of the suites";

// The run is in a worker process, which can return a text.
std::string text_of_pass(const detail::SuitePass& pass) {
  nlohmann::ordered_json json{{"ns", pass.time.count()}, {"links", {}}, {"cases", {}}};
  for (const detail::SuitePass::Link& each : pass.links)
    json["links"].push_back({each.caller, each.server, each.requests});
  for (const auto& [key, each] : pass.cases)
    json["cases"].push_back({key, each.position, each.requests_before});
  return json.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

// Null if no request has left its host, because faults then have no link to hit.
std::shared_ptr<const detail::SuitePass> pass_in(const std::string& text) {
  const auto json = nlohmann::ordered_json::parse(text);
  auto pass = std::make_shared<detail::SuitePass>();
  pass->time = Duration(json.at("ns").get<std::int64_t>());
  for (const auto& each : json.at("links"))
    pass->links.push_back(
        {each.at(0).get<HostId>(), each.at(1).get<HostId>(), each.at(2).get<std::uint64_t>()});
  for (const auto& each : json.at("cases")) {
    pass->cases[each.at(0).get<std::string>()] = {each.at(1).get<std::uint64_t>(),
                                                  each.at(2).get<std::vector<std::uint64_t>>()};
  }
  const auto is_local = [](const detail::SuitePass::Link& each) {
    return each.caller == each.server;
  };
  return std::ranges::all_of(pass->links, is_local) ? nullptr : pass;
}

}  // namespace

FirstAttempts::FirstAttempts(sim::Simulation& simulation, const HealthFacts& facts,
                             const SuitePasses& passes)
    : world_(simulation.world()) {
  world_.add_observer(*this);
  const std::vector<RunProcesses::Client>& clients = facts.processes.clients;
  for (const RunProcesses::Client& client : clients) {
    if (client.must_succeed) awaited_.insert(client.run);
  }
  simulation.observe(pass_observation, [&passes] {
    const std::optional<detail::SuitePass> pass = passes.measure();
    return pass ? text_of_pass(*pass) : "";
  });
  // A suite that takes longer needs a `recovery_timeout` of its own anyway.
  const Duration limit =
      std::max(longest_measured_test, simulation.scenario().recovery_timeout.value_or(Duration(0)));
  simulation.eventually("each test finishes", limit, [this, &clients] {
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

bool may_be_paced(const sim::Scenario& scenario) {
  return !scenario.duration && sim::draws_sizes(scenario) && !scenario.faults.empty() &&
         std::ranges::any_of(scenario.programs.clients, is_test_suite);
}

MeasuredTests measure_tests(
    sim::WorldDescription world, sim::Scenario scenario, std::size_t variants,
    const sim::RunLimit& limit,
    const std::function<void(sim::Simulation&, std::size_t variant)>& build) {
  const bool is_paced = may_be_paced(scenario);
  if (is_paced && !scenario.link) scenario.link = LatencyModel{.base = detail::paced_latency};
  scenario.duration = std::chrono::milliseconds(1);
  scenario.passes = 0;
  if (scenario.recovery_timeout <= longest_measured_test) scenario.recovery_timeout.reset();
  scenario.repro.reset();
  scenario.branches.clear();
  MeasuredTests measured;
  for (std::size_t variant = 0; variant < variants; ++variant) {
    world.build = [&build, variant](sim::Simulation& simulation) { build(simulation, variant); };
    const sim::RunResult run =
        sim::Runner({world, scenario},
                    {.patience = limit.patience, .ends_slow_runs = limit.ends_slow_runs})
            .run({.seed = 1, .is_without_faults = true, .until = sim::RunEnd::recovery})
            .result;
    for (const sim::RunTotals::Attempts& each : run.totals.attempts)
      measured.longest = std::max(measured.longest, each.longest);
    for (const sim::RunTotals::Observation& each : run.totals.observations) {
      if (is_paced && variant == 0 && each.name == pass_observation)
        measured.pass = pass_in(each.value);
    }
    if (!measured.failure) measured.failure = run.violation;
  }
  return measured;
}

}  // namespace piccolo::programs
