#include "search/cause_search.hpp"

#include <algorithm>
#include <bit>
#include <set>

#include "faults/patterns.hpp"
#include "faults/stable_sort.hpp"
#include "results/failure_text.hpp"
#include "run/failure.hpp"
#include "search/time_limit.hpp"
#include "workers/runner.hpp"

namespace piccolo::sim {
namespace {

constexpr std::uint64_t cause_runs_min = 32;
constexpr std::uint64_t cause_runs_max = 64;

// A slow network is not among `RunTotals::families`.
Families families_in(const RunTotals& totals) {
  using enum FaultKind;
  const auto was_injected = [&totals](FaultKind kind) { return totals.faults[kind].injected > 0; };
  const bool is_slow =
      std::ranges::any_of(std::array{delay, loss, duplicate, reorder, throttle}, was_injected);
  return totals.families | (is_slow ? family_bit(FaultFamily::network) : 0);
}

// The families of the faults that the report of this failure holds responsible.
Families blamed_families(const RunResult& run) {
  if (!run.violation) return 0;
  const Failure& failure = run.violation->failure;
  return (failure.blamed | (failure.path ? failure.path->blamed : 0)) & families_in(run.totals);
}

}  // namespace

class CauseSearch::Reduction {
 public:
  Reduction(const WorldDescription& world, const Scenario& scenario, const CampaignOptions& options)
      : limit_(options.time_budget ? std::optional(*options.time_budget / 4) : std::nullopt,
               options.interrupted),
        runner_({world, scenario}, {.jobs = options.jobs,
                                    .patience = options.seed_patience,
                                    .ends_slow_runs = true,
                                    .checkpoints = CheckpointLimits()}) {}

  // Tries the least ordinary family first.
  // NOLINTNEXTLINE(misc-no-recursion): each call has one family less to try
  void reduce(Candidate& candidate) {
    if (candidate.untried == 0) return;
    const Families family = std::bit_floor(candidate.untried);
    const Families rest = candidate.needs & ~family;
    // If the check still fails without them, that is another failure than the one in the report.
    if (const Families blamed = blamed_families(candidate.run);
        (family & blamed) != 0 && (rest & blamed) == 0) {
      candidate.untried &= ~family;
      return reduce(candidate);
    }
    const bool is_explained =
        candidate.run.violation && candidate.run.violation->failure.needs_strict_posix;
    runner_.add({.seed = candidate.run.seed,
                 .dropped_families = (all_families | lost_hosts_bit) & ~rest,
                 .wants = {.explanation = is_explained}},
                [this, &candidate, family, rest](const RunReply& reply) {
                  const std::optional<Violation>& found = reply.result.violation;
                  if (found && signature(*found) == candidate.group &&
                      line_pattern(found->headline()) == candidate.words)
                    candidate.needs = rest;
                  candidate.untried &= ~family;
                  reduce(candidate);
                });
  }

  void follow_value(RunResult& run) {
    if (!run.violation || run.violation->failure.path) return;
    const Observations wants = Observations::path_of(*run.violation);
    if (!wants.has_path()) return;
    runner_.add({.seed = run.seed, .wants = wants},
                [&run, &failure = run.violation->failure](const RunReply& reply) {
                  if (reply.result.violation) failure.path = reply.result.violation->failure.path;
                  describe_failure(run);
                });
  }

  Duration elapsed() const { return limit_.elapsed(); }

  void wait() {
    while (!runner_.idle() && !limit_.reached(limit_.elapsed())) runner_.wait();
  }

 private:
  TimeLimit limit_;
  Runner runner_;
};

void CauseSearch::add(const RunResult& run) {
  if (!run.violation) return;
  const Violation& violation = *run.violation;
  // A worker that has died does not report its faults.
  if (run.trace_hash == 0 || is_from(violation, Failure::Origin::determinism_check)) return;
  const Families families =
      families_in(run.totals) | (violation.failure.lost_hosts.empty() ? 0 : lost_hosts_bit);
  Candidate added{{}, signature(violation), line_pattern(violation.headline()), families};
  for (const Candidate& each : candidates_) {
    if (each.group != added.group) continue;
    added.likeness = std::max<std::size_t>(added.likeness, 1);
    if (each.words != added.words) continue;
    added.likeness += (each.needs & ~added.needs) == 0 ? 4U : 1U;
  }
  if (candidates_.size() == cause_runs_max) {
    const auto worst = std::ranges::max_element(candidates_, {}, &Candidate::likeness);
    if (worst->likeness <= added.likeness) return;
    candidates_.erase(worst);
  }
  added.run = run;
  candidates_.push_back(std::move(added));
}

void CauseSearch::keep_affordable(std::uint64_t runs) {
  for (Candidate& each : stably_sorted(std::exchange(candidates_, {}), &Candidate::likeness)) {
    const auto cost = static_cast<std::uint64_t>(std::popcount(each.needs));
    if (cost > runs) continue;
    runs -= cost;
    candidates_.push_back(std::move(each));
  }
}

std::vector<FailureCause> CauseSearch::causes() {
  std::vector<const Candidate*> examined;
  for (const Candidate& each : candidates_) {
    if (each.untried == 0) examined.push_back(&each);
  }
  std::ranges::sort(examined, {},
                    [](const Candidate* each) { return std::pair(each->needs, each->run.seed); });
  std::vector<FailureCause> all;
  for (const Candidate* const each : examined) {
    auto cause = std::ranges::find_if(all, [each](const FailureCause& known) {
      return known.group == each->group &&
             std::bit_floor(known.seeds.front().needs) == std::bit_floor(each->needs);
    });
    if (cause == all.end()) cause = all.insert(cause, {each->group, {}, each->run});
    cause->seeds.push_back({each->needs, each->run.seed});
  }
  return all;
}

std::vector<FailureCause> CauseSearch::run(const WorldDescription& world, const Scenario& scenario,
                                           const CampaignOptions& options,
                                           CampaignResult& campaign) && {
  if (candidates_.empty() || campaign.totals.runs < 2 || options.failures_max == 1 ||
      scenario.listed || scenario.faults.empty() || !options.fork)
    return {};
  keep_affordable(std::clamp(campaign.totals.runs, cause_runs_min, cause_runs_max));
  Reduction reduction(world, scenario, options);
  for (Candidate& each : candidates_) reduction.reduce(each);
  reduction.wait();
  std::vector<FailureCause> found = causes();
  std::set<std::string> checks;
  for (FailureCause& each : found) {
    if (checks.size() < checks_in_full && checks.insert(each.run.violation->invariant).second)
      reduction.follow_value(each.run);
  }
  reduction.wait();
  for (FailureCause& each : found) {
    Families& needs = each.seeds.front().needs;
    if (const Families blamed = blamed_families(each.run); (needs & blamed) == 0) needs |= blamed;
  }
  campaign.wall_time += reduction.elapsed();
  return found;
}

}  // namespace piccolo::sim
