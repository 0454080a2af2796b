#include "search/run_seeds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>
#include <stdexcept>
#include <utility>

#include "piccolo/core/random.hpp"
#include "piccolo/os/frozen_tree.hpp"
#include "results/failure_text.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "run/world_extension.hpp"
#include "search/seed_ledger.hpp"
#include "search/time_limit.hpp"
#include "workers/runner.hpp"

namespace piccolo::sim {
namespace {

// Time for running seeds to end after the campaign was stopped.
constexpr std::chrono::seconds grace{2};

class Campaign {
 public:
  Campaign(const WorldDescription& world, const Scenario& scenario, const CampaignOptions& options,
           const CampaignExtras& extras)
      : scenario_(scenario),
        options_(options),
        extras_(extras),
        can_keep_state_(policy_of(world).has_user_code()),
        limit_(options.time_budget, options.interrupted),
        ledger_(options, std::max(options.jobs, 1U) * SeedLedger::window_per_job),
        runner_({world, scenario, &options}, {.jobs = options.jobs,
                                              .fork = options.fork,
                                              .patience = options.seed_patience,
                                              .ends_slow_runs = true,
                                              .checkpoints = CheckpointLimits()}) {}

  CampaignResult run() {
    const SeedLedger::Examiner examiner = [this](RunResult& run) { examine(run); };
    plan_more_seeds();
    while (!done() || plan_more_seeds()) {
      add_runs();
      runner_.wait();
      ledger_.settle(examiner);
      watch_time();
    }
    runner_.stop();
    ledger_.close(examiner);
    report();
    CampaignResult result = ledger_.take_result();
    result.wall_time = limit_.elapsed();
    return result;
  }

 private:
  bool done() const {
    if (ledger_.closed() || (deadline_ && limit_.elapsed() >= *deadline_)) return true;
    return runner_.idle() && !ledger_.more();
  }

  bool plan_more_seeds() {
    if (!extras_.next_seeds || ledger_.ended()) return false;
    const std::vector<std::uint64_t> seeds = extras_.next_seeds(ledger_.result().totals);
    if (!seeds.empty()) ledger_.plan(seeds);
    return !seeds.empty();
  }

  void add_runs() {
    for (std::size_t wanted = runner_.wanted(); wanted > 0; --wanted) {
      const auto lease = ledger_.take();
      if (!lease) return;
      runner_.add({.seed = lease->seed,
                   .wants = {.explanation = true},
                   .check = check_of(lease->seed, options_, extras_, can_keep_state_)},
                  [this, position = lease->position](RunReply reply) {
                    count(position, std::move(reply));
                  });
    }
  }

  void count(std::uint64_t position, RunReply reply) {
    if (reply.error) std::rethrow_exception(reply.error);
    // Sets the theme here, because a worker that crashed did not report it.
    if (reply.result.violation) reply.result.theme = theme_name(scenario_, reply.result.seed);
    ledger_.hand_in(position, std::move(reply.result));
  }

  // Only the first failure of a group gets further runs.
  void examine(RunResult& run) {
    constexpr std::size_t groups_max = 64;
    const std::string group = signature(*run.violation);
    if (examined_.size() == groups_max || examined_.contains(group)) return;
    if (ledger_.is_last_failure()) {  // higher seeds will not count
      ledger_.end(CampaignEnd::failures_max);
      runner_.stop();
    }
    if (examined_.size() < extras_.explained_groups) repeat(run);
    if (run.is_precondition && scenario_.control == Scenario::Control::none)
      run_without_faults(run);
    examined_.insert(signature(*run.violation));
  }

  void repeat(RunResult& run) {
    Violation& violation = *run.violation;
    const DeterminismCheck own = check_of(run.seed, options_, extras_, can_keep_state_);
    const bool is_checked = options_.check_ppm > 0 && run.trace_hash != 0 && !run.is_wrong_setup &&
                            !is_from(violation, Failure::Origin::determinism_check);
    const bool needs_check = is_checked && !own.in_same_process && !own.in_new_process;
    RunRequest request{.seed = run.seed, .wants = Observations::path_of(violation)};
    if (!request.wants.has_path() && !needs_check) return;
    if (is_checked) request.check.earlier = run;
    std::optional<Violation> again = violation_in(std::move(request));
    if (!again) return;
    if (is_from(*again, Failure::Origin::determinism_check)) {
      run.violation = std::move(again);
      run.is_precondition = false;
    } else {
      violation.failure.path = std::move(again->failure.path);
    }
    describe_failure(run);
  }

  // If a precondition fails then, too, the setup is wrong.
  void run_without_faults(RunResult& run) {
    const std::optional<RunReply> control = wait_for({.seed = run.seed, .is_without_faults = true});
    if (!control || !control->result.is_precondition) return;
    const Violation& other = *control->result.violation;
    run.is_wrong_setup = true;
    run.violation->failure.without_faults = {other.invariant, other.failure.message};
    describe_failure(run);
  }

  std::optional<Violation> violation_in(RunRequest request) {
    std::optional<RunReply> reply = wait_for(std::move(request));
    return reply ? std::move(reply->result.violation) : std::nullopt;
  }

  // Also after the time budget, but not after an interruption.
  std::optional<RunReply> wait_for(RunRequest request) {
    const auto is_interrupted = [this] {
      return options_.interrupted != nullptr && *options_.interrupted;
    };
    if (is_interrupted()) return std::nullopt;
    return runner_.run_while(std::move(request), [&] {
      add_runs();
      if (limit_.elapsed() >= next_report_) report();
      return !is_interrupted();
    });
  }

  void watch_time() {
    if (const auto why = limit_.reached(limit_.elapsed())) end(*why);
    if (limit_.elapsed() >= next_report_) report();
  }

  void end(CampaignEnd why) {
    if (deadline_) return;
    deadline_ = limit_.elapsed() + grace;
    ledger_.end(why);
    runner_.drop_waiting();
  }

  void report() {
    next_report_ = limit_.elapsed() + Runner::tick;
    if (!options_.progress) return;
    options_.progress({ledger_.done(), ledger_.planned(), ledger_.result().failed, limit_.elapsed(),
                       options_.time_budget});
  }

  const Scenario& scenario_;
  const CampaignOptions& options_;
  const CampaignExtras& extras_;
  const bool can_keep_state_;
  TimeLimit limit_;
  SeedLedger ledger_;
  Runner runner_;
  std::set<std::string> examined_;    // signatures
  std::optional<Duration> deadline_;  // set when the campaign is stopped
  Duration next_report_{0};
};

}  // namespace

// The first seeds are always checked, so that small campaigns are checked as well. Starting a
// process takes longer than most runs, so fewer seeds are run in a new one.
DeterminismCheck check_of(std::uint64_t seed, const CampaignOptions& options,
                          const CampaignExtras& extras, bool can_keep_state) noexcept {
  constexpr std::uint64_t million = 1'000'000;
  constexpr std::uint64_t checked_per_new_process = 64;
  if (options.check_ppm == 0) return {};
  const std::uint64_t checked_at_first = extras.checks_one_seed_at_first ? 1 : 10;
  const std::uint64_t position = seed - options.seeds.first;
  const bool is_drawn =
      scale_to(mix(seed, site_hash("campaign.check")), million) < options.check_ppm;
  if (position >= checked_at_first && !is_drawn) return {};
  const bool in_new_process =
      options.record_elsewhere &&
      (position < std::min<std::uint64_t>(checked_at_first, 2) ||
       mix(seed, site_hash("campaign.check elsewhere")) % checked_per_new_process == 0);
  // A new process cannot show what the first run of this one has left behind.
  return {!in_new_process || can_keep_state || !extras.checks_one_seed_at_first, in_new_process};
}

CampaignResult run_seeds(const WorldDescription& world, const Scenario& scenario,
                         const CampaignOptions& options, const CampaignExtras& extras) {
  const os::TreeScope tree;
  if (os::current_frozen_tree() == nullptr)
    os::use_tree(
        std::make_shared<os::FrozenTree>(os::current_tree(), os::FrozenTree::Contents::copied));
  CampaignResult result = Campaign(world, scenario, options, extras).run();
  if (scenario.control != Scenario::Control::none) return result;  // it is meant to fail
  for (const FailureGroup& group : result.groups) fail_test_for(group.examples.front());
  return result;
}

CampaignResult run_campaign(const WorldDescription& world, const Scenario& scenario,
                            const CampaignOptions& options) {
  CampaignResult result = run_seeds(world, scenario, options);
  if (result.failed > 0 || result.unfinished.seeds == 0) return result;
  // Callers take `failed == 0` for a pass.
  throw std::runtime_error(fmt::format("seed {} did not finish: {}", result.unfinished.first_seed,
                                       result.unfinished.reason));
}

}  // namespace piccolo::sim
