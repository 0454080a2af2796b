#pragma once

// Finds the moments that decided a failure. From several moments of the run, many runs continue
// with new random choices (`Reseed`). If the share of them that fail in the same way rises steeply
// between two moments, something decisive happened there.

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "piccolo/sim/campaign.hpp"
#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::sim {

// The 95 % confidence interval of a measured share, in parts per million.
struct ShareBounds {
  std::uint32_t low_ppm = 0;
  std::uint32_t high_ppm = 0;
};
// Wilson's score interval ("Probable inference, the law of succession, and statistical inference",
// 1927) for `count` of `of`, at most 10^6. If `of` is 0, the interval is 0 to 100 %.
ShareBounds wilson_bounds(std::uint64_t count, std::uint64_t of);

// Runs that are identical to the failing one up to a moment.
struct DecisionPoint {
  // From this moment on, random choices are new. None: runs of other seeds, without a common part.
  std::optional<Duration> at;
  std::uint64_t runs = 0;
  std::uint64_t broke = 0;  // runs that failed the same invariant
  std::uint64_t other = 0;  // runs that failed another invariant

  std::uint32_t share_ppm() const noexcept;  // `broke` of `runs`
  bool operator==(const DecisionPoint&) const = default;
};

// The share rises between two moments, significantly and by at least 25 percentage points.
struct DecisionStep {
  DecisionPoint before;
  DecisionPoint after;
  bool operator==(const DecisionStep&) const = default;
};

struct Decision {
  RunResult run;                      // the original run; if it passed, the rest is empty
  std::vector<DecisionPoint> points;  // sorted by time, other seeds first
  std::vector<DecisionStep> steps;    // sorted by time; halved as far as possible
  // If `time_budget` or `interrupted`, points and steps are not complete.
  CampaignEnd end = CampaignEnd::all_seeds;
};

struct DecisionOptions {
  std::uint32_t points = 12;         // first moments, 2 or more, from the start to the violation
  std::uint32_t continuations = 50;  // runs per moment, 1 or more
  unsigned jobs = 1;                 // worker processes
  bool fork = true;                  // as in `CampaignOptions`
  // Steps are halved until they are this short, or a thousandth of the time to the violation.
  Duration resolution = std::chrono::milliseconds(10);
  std::optional<Duration> time_budget;  // CPU time per job after which no new runs start
  // Called on the calling thread about ten times a second. `failed` counts the runs that failed the
  // same invariant.
  std::function<void(const CampaignProgress&)> progress;
  const std::atomic<bool>* interrupted = nullptr;  // set it to end early; may be null
};

// Unless it ends early, the result does not depend on the number of jobs. Throws the exceptions of
// `run_world`. Runs that crash, or do not end within a minute, violate `crash` and `hang`.
Decision find_decision(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                       const DecisionOptions& options);

}  // namespace piccolo::sim
