#pragma once

// Runs candidates in parallel, and finds the first one that fails the same invariant. Unless the
// time runs out, the result does not depend on the number of workers.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "piccolo/sim/detail/shrink.hpp"
#include "search/time_limit.hpp"
#include "workers/worker_pool.hpp"

namespace piccolo::sim {

class Trials {
 public:
  Trials(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
         const ShrinkOptions& options);

  // Runs the original case. Call it first.
  const RunResult& run_original(const Scenario& scenario);
  // Runs the scenario again to get all details of a crash.
  RunResult explain(const Scenario& scenario);

  struct Hit {
    std::size_t index = 0;
    RunResult run;
  };
  // The first candidate that fails, also with at least `guards_min` of the guards.
  std::optional<Hit> first(const std::vector<Scenario>& candidates,
                           std::optional<unsigned> guards_min = std::nullopt);
  struct Others {
    unsigned tried = 0;
    unsigned broken = 0;
  };
  // The number of guards that fail, at most as many as a candidate ever needs.
  unsigned guards_broken(const Scenario& scenario);
  // Runs `count` other seeds. Tries fewer if the time budget is exceeded by more than a quarter.
  Others try_others(const Scenario& scenario, unsigned count);

  bool over() const noexcept { return end_ != ShrinkEnd::smallest; }
  ShrinkEnd end() const noexcept { return end_; }
  std::uint64_t runs() const noexcept { return runs_; }
  Duration elapsed() const { return limit_.elapsed(); }
  // `call` is called between runs, and ten times a second during them.
  void report_to(std::function<void()> call) { report_ = std::move(call); }
  void report() const;  // calls it now, unless the search was interrupted

 private:
  struct Outcome {
    bool under_way = false;    // one of its runs is running
    bool known = false;        // `breaks` is known
    bool breaks = false;       // fails with the original seed
    RunResult run;             // only if it `breaks`
    std::vector<bool> guards;  // whether the next seeds fail; only as many as were needed
  };
  struct Verdict {
    unsigned asked = 0;   // number of guards needed to decide
    unsigned broken = 0;  // how many of them fail
    bool clear = false;   // whether the results are enough to decide
    bool passed = false;  // the candidate is good
  };

  Verdict judge(const Outcome& outcome, std::optional<unsigned> guards_min) const;

  std::string text_of(const Scenario& scenario) const;
  bool breaks(const FinishedRun& run) const;
  using Callback = std::function<void(const FinishedRun& run)>;
  void start(const std::string& scenario, std::uint64_t seed, Callback on_result);
  void handle_results();
  RunResult run_alone(RunRequest request);
  void start_next(const std::string& key, Outcome& outcome);
  void decide(const std::vector<std::string>& keys, std::size_t size,
              std::optional<unsigned> guards_min);
  // Runs the scenario with the seeds after the original one.
  Others try_seeds(const Scenario& scenario, unsigned count, const std::function<bool()>& must_end);
  ShrinkEnd why_it_must_end() const;
  std::size_t affordable(const std::vector<std::string>& keys, bool with_guards) const;
  void charge(const std::string& key, const Outcome& outcome, std::optional<unsigned> guards_min);

  const std::string world_;
  const std::uint64_t seed_;
  // Candidates also run with this many other seeds, the guards: a simpler case must not fail less
  // reliably than the current one. Runs of existing programs are too slow for many.
  const unsigned guards_;
  const ShrinkOptions& options_;
  const TimeLimit limit_;
  WorkerPool pool_;
  RunResult original_;
  std::uint64_t events_max_ = 0;
  std::function<void()> report_;
  std::uint64_t started_ = 0;
  std::map<std::uint64_t, Callback> running_;  // by the number of the run
  std::map<std::string, Outcome> known_;       // by scenario
  std::map<std::string, unsigned> charged_;    // number of guards counted in `runs_`, by scenario
  std::uint64_t runs_ = 0;
  ShrinkEnd end_ = ShrinkEnd::smallest;
};

}  // namespace piccolo::sim
