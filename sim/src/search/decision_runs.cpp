#include "search/decision_runs.hpp"

#include "piccolo/core/random.hpp"
#include "results/simulator_limits.hpp"

namespace piccolo::sim {

DecisionRuns::DecisionRuns(const WorldDescription& world, const Scenario& scenario,
                           std::uint64_t seed, const DecisionOptions& options)
    : seed_(seed),
      options_(options),
      limit_(options.time_budget, options.interrupted),
      pool_(runs_of(world, scenario),
            {.jobs = options.jobs, .fork = options.fork, .known = scenario.known}) {}

RunRequest DecisionRuns::request(const DecisionPoint& point, std::uint64_t number) const {
  const std::uint64_t other = Random(seed_).stream("continuation", number).next();
  RunRequest request{.seed = other, .explained = false};
  if (!point.at) return request;
  request.seed = seed_;
  request.reseed = Reseed{*point.at, other};
  return request;
}

bool DecisionRuns::out_of_time() {
  if (const auto why = limit_.reached(pool_.time_used())) end_ = *why;
  return end_ != CampaignEnd::all_seeds;
}

void DecisionRuns::count(const FinishedRun& run, const Violation& failure, DecisionPoint& point) {
  if (run.error) std::rethrow_exception(run.error);
  ++done_;
  if (is_unfinished(run.result)) return;
  ++point.runs;
  if (!run.result.violation) return;
  const bool same = is_same_failure(*run.result.violation, failure);
  ++(same ? point.broke : point.other);
  if (same) ++broke_;
}

void DecisionRuns::report() {
  if (!options_.progress || limit_.elapsed() < next_report_) return;
  next_report_ = limit_.elapsed() + WorkerPool::tick;
  options_.progress({done_, planned_, broke_, pool_.time_used(), options_.time_budget});
}

// Each point gets its first run before any gets its second, so that all points have results if the
// time runs out.
void DecisionRuns::measure(std::vector<DecisionPoint>& points, const Violation& failure) {
  const std::uint64_t runs = points.size() * options_.continuations;
  planned_ += runs;
  std::uint64_t next = 0;
  while (!out_of_time() && (next < runs || !pool_.idle())) {
    for (std::size_t wanted = pool_.wanted(); wanted > 0 && next < runs; --wanted, ++next) {
      pool_.add(next, request(points[next % points.size()], next / points.size()));
    }
    for (const FinishedRun& run : pool_.wait()) {
      count(run, failure, points[run.number % points.size()]);
    }
    report();
  }
}

}  // namespace piccolo::sim
