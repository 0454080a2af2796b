#include <algorithm>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/sim/detail/decision.hpp"
#include "results/simulator_limits.hpp"
#include "search/decision_runs.hpp"

namespace piccolo::sim {
namespace {

// With 50 continuations, a smaller rise is not significant.
constexpr std::uint32_t least_rise_ppm = 250'000;

bool is_step(const DecisionPoint& before, const DecisionPoint& after) {
  if (before.runs == 0 || after.runs == 0) return false;
  if (after.share_ppm() < before.share_ppm() + least_rise_ppm) return false;
  return wilson_bounds(before.broke, before.runs).high_ppm <
         wilson_bounds(after.broke, after.runs).low_ppm;
}

// Evenly spaced. The last one is after the violation, where all runs fail.
std::vector<DecisionPoint> first_points(Duration violation, std::uint32_t count) {
  std::vector<DecisionPoint> points(std::size_t{1} + count);
  const std::int64_t last = violation.count() + 1;
  const std::int64_t gaps = std::int64_t{count} - 1;
  for (std::int64_t at = 0; at <= gaps; ++at) {
    const std::int64_t time = last / gaps * at + last % gaps * at / gaps;
    points[static_cast<std::size_t>(at) + 1].at = Duration(time);
  }
  return points;
}

// Omits points without runs, for which there was no time.
void add_to(std::vector<DecisionPoint>& all, const std::vector<DecisionPoint>& points) {
  std::ranges::copy_if(points, std::back_inserter(all),
                       [](const DecisionPoint& point) { return point.runs > 0; });
  std::ranges::sort(all, {}, &DecisionPoint::at);
}

std::vector<DecisionStep> steps_of(const std::vector<DecisionPoint>& points) {
  std::vector<DecisionStep> steps;
  for (std::size_t at = 1; at < points.size(); ++at) {
    if (is_step(points[at - 1], points[at])) steps.push_back({points[at - 1], points[at]});
  }
  return steps;
}

class Refinement {
 public:
  Refinement(DecisionRuns& runs, Decision& decision, Duration resolution)
      : runs_(runs), decision_(decision), resolution_(resolution) {}

  // Halves all steps that are too long. Returns false if there are none.
  bool round() {
    std::vector<DecisionPoint> middles;
    std::vector<DecisionStep> halved;
    std::vector<DecisionStep> steps;
    for (const DecisionStep& step : decision_.steps) {
      if (!too_long(step)) {
        steps.push_back(step);
        continue;
      }
      middles.push_back({.at = *step.before.at + (*step.after.at - *step.before.at) / 2});
      halved.push_back(step);
    }
    if (middles.empty()) return false;
    runs_.measure(middles, *decision_.run.violation);
    add_to(decision_.points, middles);
    for (std::size_t at = 0; at < middles.size(); ++at) halve(halved[at], middles[at], steps);
    std::ranges::sort(steps, {}, [](const DecisionStep& step) { return step.before.at; });
    decision_.steps = std::move(steps);
    return true;
  }

 private:
  bool too_long(const DecisionStep& step) const {
    if (!step.before.at || *step.after.at - *step.before.at <= resolution_) return false;
    return std::ranges::find(spread_, step.before.at) == spread_.end();
  }

  // One half or both can be steps. If none is, the rise is spread over both halves.
  void halve(const DecisionStep& step, const DecisionPoint& middle,
             std::vector<DecisionStep>& steps) {
    const bool first = is_step(step.before, middle);
    const bool second = is_step(middle, step.after);
    if (first) steps.push_back({step.before, middle});
    if (second) steps.push_back({middle, step.after});
    if (first || second) return;
    spread_.push_back(step.before.at);
    steps.push_back(step);
  }

  DecisionRuns& runs_;
  Decision& decision_;
  Duration resolution_;
  std::vector<std::optional<Duration>> spread_;  // start times of steps that cannot be halved
};

}  // namespace

Decision find_decision(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                       const DecisionOptions& options) {
  PICCOLO_ASSERT(options.points >= 2 && options.continuations >= 1,
                 "find_decision: needs at least 2 points and 1 continuation");
  DecisionRuns runs(world, scenario, seed, options);
  Decision decision;
  decision.run = runs.original();
  if (!decision.run.violation || is_unfinished(decision.run)) return decision;
  const Duration violation = decision.run.violation->at;
  std::vector<DecisionPoint> points = first_points(violation, options.points);
  runs.measure(points, *decision.run.violation);
  add_to(decision.points, points);
  decision.steps = steps_of(decision.points);
  const Duration finest = std::max(std::min(options.resolution, violation / 1000), Duration(1));
  Refinement refinement(runs, decision, finest);
  while (runs.end() == CampaignEnd::all_seeds && refinement.round()) {
  }
  decision.end = runs.end();
  return decision;
}

}  // namespace piccolo::sim
