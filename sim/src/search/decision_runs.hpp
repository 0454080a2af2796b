#pragma once

// The runs that `find_decision` needs.

#include <cstdint>
#include <string>
#include <vector>

#include "piccolo/sim/detail/decision.hpp"
#include "search/time_limit.hpp"
#include "workers/runner.hpp"

namespace piccolo::sim {

class DecisionRuns {
 public:
  // All arguments must outlive this object.
  DecisionRuns(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
               const DecisionOptions& options);

  RunResult original() {
    return runner_.run({.seed = seed_, .wants = {.explanation = true}}).result;
  }
  // Runs the continuations of all points, as far as there is time, and counts their results.
  // `invariant`: the one that the original run failed.
  void measure(std::vector<DecisionPoint>& points, const Violation& failure);
  // `all_seeds`, or the reason why some runs are missing.
  CampaignEnd end() const noexcept { return end_; }

 private:
  RunRequest request(const DecisionPoint& point, std::uint64_t number) const;
  bool out_of_time();
  void count(const RunReply& run, const Violation& failure, DecisionPoint& point);
  void report();

  const std::uint64_t seed_;
  const DecisionOptions& options_;
  const TimeLimit limit_;
  Runner runner_;
  CampaignEnd end_ = CampaignEnd::all_seeds;
  std::uint64_t planned_ = 0;
  std::uint64_t done_ = 0;
  std::uint64_t broke_ = 0;
  Duration next_report_{0};
};

}  // namespace piccolo::sim
