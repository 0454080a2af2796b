#pragma once

// Distributes the seeds of a campaign, and sorts the results: they arrive in any order, but are
// counted in the order of seeds. Not thread-safe.

#include <deque>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "piccolo/sim/campaign.hpp"

namespace piccolo::sim {

class SeedLedger {
 public:
  // Large enough that a slow seed rarely blocks the others.
  static constexpr std::uint64_t window_per_job = 1024;

  // `window`: the maximum number of seeds that are running or wait for the result of a lower seed.
  // It limits the memory.
  SeedLedger(const CampaignOptions& options, std::uint64_t window);

  // The next seed to run. None if all are taken, the window is full, or the campaign was stopped.
  struct Lease {
    std::uint64_t position = 0;
    std::uint64_t seed = 0;
  };
  std::optional<Lease> take();
  // Adds seeds to run. From the first call on, only these run, instead of the whole range.
  void plan(std::span<const std::uint64_t> seeds);
  // Whether there are more seeds to take, now or later.
  bool more() const noexcept { return !ended_ && next_ < planned_; }
  void hand_in(std::uint64_t position, RunResult run);
  // It gets each failure just before that is counted, and may change it. It may call `take` and
  // `hand_in`.
  using Examiner = std::function<void(RunResult&)>;
  // Counts the results that no longer wait for a lower seed.
  void settle(const Examiner& examine = nullptr);
  // Stops the campaign: there are no more seeds to take, but running seeds still count.
  void end(CampaignEnd why) noexcept;
  // Counts the results that wait for a lower seed. No results may arrive later.
  void close(const Examiner& examine = nullptr);
  // Whether one more failure closes it.
  bool is_last_failure() const noexcept {
    return result_.failed + result_.unfinished.seeds + 1 == options_.failures_max;
  }
  bool ended() const noexcept { return ended_; }
  bool closed() const noexcept { return closed_; }  // no more results count

  std::uint64_t planned() const noexcept { return planned_; }
  // The number of results counted so far.
  std::uint64_t done() const noexcept { return result_.totals.runs + result_.unfinished.seeds; }
  const CampaignResult& result() const noexcept { return result_; }
  CampaignResult take_result();

 private:
  void account(RunResult run, const Examiner& examine);

  const CampaignOptions& options_;
  std::uint64_t window_;
  std::uint64_t planned_;
  std::uint64_t next_ = 0;                        // next position to take
  std::uint64_t settled_ = 0;                     // all positions below this one are counted
  std::deque<std::optional<RunResult>> waiting_;  // results from `settled_` on
  std::vector<std::uint64_t> chosen_;             // by `plan`
  bool ended_ = false;
  bool closed_ = false;
  CampaignResult result_;
};

}  // namespace piccolo::sim
