#include "search/shrink/nearby_search.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "piccolo/sim/scenario_file.hpp"
#include "results/simulator_limits.hpp"
#include "run/repro_invariant.hpp"
#include "run/world_extension.hpp"
#include "search/shrink/nearby.hpp"
#include "workers/worker_pool.hpp"

namespace piccolo::sim {
namespace {

// It must not depend on time, or a test would pass on a slow machine.
std::uint64_t default_runs(const WorldDescription& world, const NearbyRuns& nearby,
                           const RunResult& own) {
  constexpr std::uint64_t few = 40;
  constexpr std::uint64_t of_races = 200;
  constexpr std::uint64_t many = 400;
  constexpr std::uint64_t events_of_all = 4'000'000;
  if (nearby.is_only_race()) return of_races;
  if (extension_of(world).policy().has_costly_runs) return few;
  return std::clamp(events_of_all / (own.totals.events + 1), few, many);
}

// A run that throws does not count: its scenario is not valid with its seed.
void add_nearby(FinishedRun finished, const Repro& repro, NearbyResult& result) {
  ++result.runs;
  RunResult& run = finished.result;
  if (finished.error || run.is_wrong_setup || is_unfinished(run)) return;
  if (!run.violation) return result.passed.add(run);
  auto& first = invariant_in(repro, *run.violation) == repro.invariant ? result.same : result.other;
  if (!first) first = NearbyResult::Failure{finished.number, std::move(run)};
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
  WorkerPool pool(
      runs_of(world, scenario),
      {.jobs = options.jobs, .fork = options.fork, .ahead = false, .known = scenario.known});
  std::map<std::uint64_t, FinishedRun> finished;
  for (std::uint64_t started = 0; result.runs < runs && !result.same;) {
    for (std::size_t wanted = pool.wanted(); wanted > 0 && started < runs; --wanted) {
      Scenario next = nearby.run(++started);
      next.programs = {};  // the workers have them
      pool.add(started, {.seed = nearby_seed(repro.seed, started),
                         .scenario = to_toml(next, world.name),
                         .explained = false});
    }
    for (FinishedRun& each : pool.wait()) finished.emplace(each.number, std::move(each));
    while (!result.same && finished.contains(result.runs + 1))
      add_nearby(std::move(finished.extract(result.runs + 1).mapped()), repro, result);
  }
  result.passed.planned = result.passed.totals.runs;
  return result;
}

}  // namespace piccolo::sim
