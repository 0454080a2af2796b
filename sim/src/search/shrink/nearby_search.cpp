#include "search/shrink/nearby_search.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "piccolo/sim/scenario_file.hpp"
#include "results/simulator_limits.hpp"
#include "run/repro_invariant.hpp"
#include "run/world_extension.hpp"
#include "search/shrink/nearby.hpp"
#include "workers/runner.hpp"

namespace piccolo::sim {
namespace {

// It must not depend on time, or a test would pass on a slow machine.
std::uint64_t default_runs(const WorldDescription& world, const NearbyRuns& nearby,
                           const RunResult& own) {
  constexpr std::uint64_t of_races = 200;
  if (nearby.is_only_race()) return of_races;
  const RunPolicy policy = policy_of(world);
  return std::clamp(policy.nearby_events / (own.totals.events + 1), policy.nearby_runs_min,
                    policy.nearby_runs_max);
}

// A run that throws does not count: its scenario is not valid with its seed.
void add_nearby(RunReply finished, const Repro& repro, NearbyResult& result) {
  ++result.runs;
  RunResult& run = finished.result;
  if (finished.error || run.is_wrong_setup || is_unfinished(run)) return;
  if (!run.violation) return result.passed.add(run);
  auto& first = invariant_in(repro, *run.violation) == repro.invariant ? result.same : result.other;
  if (!first) first = NearbyResult::Failure{result.runs, std::move(run)};
}

}  // namespace

NearbyResult search_nearby(const WorldDescription& world, const Scenario& scenario,
                           const RunResult& own, const NearbyOptions& options) {
  const Repro repro = scenario.repro.value_or(Repro());
  const NearbyRuns nearby(world, scenario);
  const std::uint64_t runs =
      options.runs.value_or(default_runs(world, nearby, own) / (options.is_brief ? 4 : 1));
  NearbyResult result;
  result.passed.add(own);
  result.required_probes = nearby.required_probes();
  std::map<std::uint64_t, RunReply> finished;
  Runner runner({world, scenario}, {.jobs = options.jobs, .fork = options.fork, .ahead = false});
  // So many wait that each worker finds runs with its own setup.
  const std::uint64_t window = 2 * nearby.runs_per_setup() * std::max(options.jobs, 1U);
  for (std::uint64_t started = 0;; runner.wait()) {
    while (started < runs && started - result.runs - finished.size() < window) {
      Scenario next = nearby.run(++started);
      next.programs = {};  // the workers have them
      const bool shares_setup = nearby.runs_per_setup() > 1;
      runner.add(
          {.seed = next.repro->seed,
           .scenario = to_toml(next, world.name),
           .checkpoints = shares_setup ? NearbyRuns::checkpoints(next) : std::vector<Duration>()},
          [&finished, started](RunReply reply) { finished.emplace(started, std::move(reply)); },
          shares_setup ? next.repro->seed : 0);
    }
    while (!result.same && finished.contains(result.runs + 1))
      add_nearby(std::move(finished.extract(result.runs + 1).mapped()), repro, result);
    if (result.runs == runs || result.same) break;
  }
  result.passed.planned = result.passed.totals.runs;
  return result;
}

}  // namespace piccolo::sim
