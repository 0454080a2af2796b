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
  if (policy.runs_per_setup > 1 && !nearby.can_share_setups()) return policy.nearby_runs_max;
  return std::clamp(policy.nearby_events / (own.totals.events + 1), policy.nearby_runs_min,
                    policy.nearby_runs_max);
}

// Sharing a setup tries fewer seeds, so only runs that are too slow for the full number do it.
std::uint64_t setups_for(std::uint64_t runs, const RunPolicy& policy, const NearbyRuns& nearby) {
  if (runs >= policy.nearby_runs_max || !nearby.can_share_setups()) return runs;
  return std::min(runs, std::max(runs / policy.runs_per_setup, policy.runs_per_setup));
}

// A run that throws does not count: its scenario is not valid with its seed.
void add_nearby(RunReply finished, std::uint64_t number, const Repro& repro, NearbyResult& result) {
  ++result.runs;
  RunResult& run = finished.result;
  if (finished.error || run.is_wrong_setup || is_unfinished(run)) return;
  if (!run.violation) return result.passed.add(run);
  auto& first = invariant_in(repro, *run.violation) == repro.invariant ? result.same : result.other;
  if (!first) first = NearbyResult::Failure{number, std::move(run)};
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
  const std::uint64_t setups = options.runs ? runs : setups_for(runs, policy_of(world), nearby);
  const auto number_at = [setups](std::uint64_t position) {
    return 1 + position % setups + position / setups * NearbyRuns::setups_max;
  };
  std::map<std::uint64_t, RunReply> finished;  // by position
  Runner runner({world, scenario}, {.jobs = options.jobs, .fork = options.fork, .ahead = false});
  // If they share setups, all wait at once, so that each worker finds those of its own.
  for (std::uint64_t started = 0; result.runs < runs && !result.same;) {
    for (; started < runs && (setups < runs || runner.wanted() > 0); ++started) {
      Scenario next = nearby.run(number_at(started));
      next.programs = {};  // the workers have them
      RunRequest request{.seed = next.repro->seed, .scenario = to_toml(next, world.name)};
      if (setups < runs) request.checkpoints = NearbyRuns::checkpoints(next);
      runner.add(
          std::move(request),
          [&finished, started](RunReply reply) { finished.emplace(started, std::move(reply)); },
          setups < runs ? 1 + started % setups : 0);
    }
    runner.wait();
    while (!result.same && finished.contains(result.runs))
      add_nearby(std::move(finished.extract(result.runs).mapped()), number_at(result.runs), repro,
                 result);
  }
  result.passed.planned = result.passed.totals.runs;
  return result;
}

}  // namespace piccolo::sim
