#include "search/run_seeds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "piccolo/os/frozen_tree.hpp"
#include "piccolo/sim/campaign.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "run/planned_faults.hpp"
#include "search/seed_ledger.hpp"
#include "search/time_limit.hpp"
#include "workers/checked_run.hpp"
#include "workers/worker_pool.hpp"

namespace piccolo::sim {
namespace {

// Time for running seeds to end after the campaign was stopped.
constexpr std::chrono::seconds grace{2};

class Campaign {
 public:
  Campaign(const WorldDescription& world, const Scenario& scenario, const CampaignOptions& options)
      : scenario_(scenario),
        options_(options),
        limit_(options.time_budget, options.interrupted),
        ledger_(options, std::max(options.jobs, 1U) * SeedLedger::window_per_job),
        pool_(
            [&](const RunRequest& request, RunWatch& watch) {
              return checked_run(world, scenario, request.seed, options, watch);
            },
            {.jobs = options.jobs,
             .fork = options.fork,
             .patience = options.seed_patience,
             .known = scenario.known,
             .ends_slow_runs = true}) {}

  CampaignResult run() {
    while (!done()) {
      add_runs();
      count(pool_.wait());
      if (const auto why = limit_.reached(limit_.elapsed())) end(*why);
      if (limit_.elapsed() >= next_report_) report();
    }
    count(pool_.stop());
    ledger_.close();
    report();
    CampaignResult result = ledger_.take_result();
    result.wall_time = limit_.elapsed();
    return result;
  }

 private:
  bool done() const {
    if (ledger_.closed() || (deadline_ && limit_.elapsed() >= *deadline_)) return true;
    return pool_.idle() && !ledger_.more();
  }

  void add_runs() {
    for (std::size_t wanted = pool_.wanted(); wanted > 0; --wanted) {
      const auto lease = ledger_.take();
      if (!lease) return;
      pool_.add(lease->position, RunRequest{.seed = lease->seed});
    }
  }

  void count(std::vector<FinishedRun> runs) {
    for (FinishedRun& run : runs) {
      if (run.error) std::rethrow_exception(run.error);
      // A run that has crashed could not tell.
      if (run.result.violation) run.result.theme = theme_name(scenario_, run.result.seed);
      ledger_.hand_in(run.number, std::move(run.result));
    }
  }

  void end(CampaignEnd why) {
    if (deadline_) return;
    deadline_ = limit_.elapsed() + grace;
    ledger_.end(why);
    pool_.drop_waiting();
  }

  void report() {
    next_report_ = limit_.elapsed() + WorkerPool::tick;
    if (!options_.progress) return;
    options_.progress({ledger_.done(), ledger_.planned(), ledger_.result().failed, limit_.elapsed(),
                       options_.time_budget});
  }

  const Scenario& scenario_;
  const CampaignOptions& options_;
  TimeLimit limit_;
  SeedLedger ledger_;
  WorkerPool pool_;
  std::optional<Duration> deadline_;  // set when the campaign is stopped
  Duration next_report_{0};
};

}  // namespace

CampaignResult run_seeds(const WorldDescription& world, const Scenario& scenario,
                         const CampaignOptions& options) {
  const os::TreeScope tree;
  if (os::current_frozen_tree() == nullptr)
    os::use_tree(
        std::make_shared<os::FrozenTree>(os::current_tree(), os::FrozenTree::Contents::copied));
  CampaignResult result = Campaign(world, scenario, options).run();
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
