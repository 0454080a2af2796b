#include "search/decision_runs.hpp"

#include <algorithm>

#include "piccolo/core/random.hpp"
#include "results/simulator_limits.hpp"

namespace piccolo::sim {

DecisionRuns::DecisionRuns(const WorldDescription& world, const Scenario& scenario,
                           std::uint64_t seed, const DecisionOptions& options)
    : seed_(seed),
      options_(options),
      limit_(options.time_budget, options.interrupted),
      runner_({world, scenario}, {.jobs = options.jobs, .fork = options.fork}) {}

RunRequest DecisionRuns::request(const DecisionPoint& point, std::uint64_t number) const {
  const std::uint64_t other = Random(seed_).stream("continuation", number).next();
  if (!point.at) return {.seed = other};
  return {.seed = seed_, .branches = {{*point.at, other}}, .checkpoints = {*point.at}};
}

bool DecisionRuns::out_of_time() {
  if (const auto why = limit_.reached(runner_.time_used())) end_ = *why;
  return end_ != CampaignEnd::all_seeds;
}

void DecisionRuns::count(const RunReply& run, const Violation& failure, DecisionPoint& point) {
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
  next_report_ = limit_.elapsed() + Runner::tick;
  options_.progress({done_, planned_, broke_, runner_.time_used(), options_.time_budget});
}

// Each point gets its first few runs before any gets more, so that all points have results if the
// time runs out. The points are sorted, so each continues from the checkpoint of the previous one.
void DecisionRuns::measure(std::vector<DecisionPoint>& points, const Violation& failure) {
  planned_ += points.size() * options_.continuations;
  const auto wait = [this] {
    runner_.wait();
    report();
  };
  // Rounds grow, because each repeats the past once.
  for (std::uint64_t first = 0; first < options_.continuations; first += first / 2 + 1) {
    const auto end = std::min<std::uint64_t>(first + first / 2 + 1, options_.continuations);
    for (DecisionPoint& point : points) {
      for (std::uint64_t number = first; number < end; ++number) {
        while (!out_of_time() && runner_.wanted() == 0) wait();
        if (out_of_time()) return runner_.stop();
        runner_.add(request(point, number),
                    [this, &failure, &point](const RunReply& run) { count(run, failure, point); });
      }
    }
  }
  while (!runner_.idle() && !out_of_time()) wait();
  if (!runner_.idle()) runner_.stop();
}

}  // namespace piccolo::sim
