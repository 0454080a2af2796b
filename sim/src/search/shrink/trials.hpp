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
#include "workers/runner.hpp"

namespace piccolo::sim {

class Trials {
 public:
  Trials(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
         const ShrinkOptions& options);

  // Runs the seed in the scenario of the constructor, with its plan. Call it first.
  const RunReply& run_original();
  // Runs the scenario again, for `RunResult::preemptions`.
  RunResult explain(const Scenario& scenario);
  // The next candidates probably share their past up to these moments, which are sorted.
  void expect_changes_at(std::vector<Duration> moments) { checkpoints_ = std::move(moments); }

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
  bool breaks(const RunReply& run) const;
  // `other` is 0 for the original seed, and counts the others.
  void start(const std::string& scenario, std::uint64_t other, Runner::Receiver receiver);
  void handle_results();
  RunReply run_alone(RunRequest request);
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
  // reliably than the current one.
  const unsigned guards_;
  const ShrinkOptions& options_;
  const TimeLimit limit_;
  Runner runner_;
  RunReply original_;
  std::vector<Duration> checkpoints_;
  std::uint64_t events_max_ = 0;
  std::function<void()> report_;
  std::map<std::string, Outcome> known_;     // by scenario
  std::map<std::string, unsigned> charged_;  // number of guards counted in `runs_`, by scenario
  std::uint64_t runs_ = 0;
  ShrinkEnd end_ = ShrinkEnd::smallest;
};

}  // namespace piccolo::sim
