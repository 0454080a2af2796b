#include "search/seed_ledger.hpp"

#include "piccolo/core/assert.hpp"
#include "results/simulator_limits.hpp"

namespace piccolo::sim {

SeedLedger::SeedLedger(const CampaignOptions& options, std::uint64_t window)
    : options_(options), window_(window), planned_(options.shard.size(options.seeds)) {
  PICCOLO_ASSERT(window > 0, "campaign: the window must be at least 1");
  PICCOLO_ASSERT(options.shard.index < options.shard.count,
                 "campaign: the shard index must be below the shard count");
  result_.planned = planned_;
}

std::optional<SeedLedger::Lease> SeedLedger::take() {
  if (!more() || next_ - settled_ >= window_) return std::nullopt;
  waiting_.emplace_back();
  const std::uint64_t position = next_++;
  return Lease{position, chosen_.empty() ? options_.shard.seed_at(options_.seeds, position)
                                         : chosen_[position]};
}

void SeedLedger::plan(std::span<const std::uint64_t> seeds) {
  chosen_.insert(chosen_.end(), seeds.begin(), seeds.end());
  result_.planned = planned_ = chosen_.size();
}

void SeedLedger::hand_in(std::uint64_t position, RunResult run) {
  PICCOLO_ASSERT(position >= settled_ && position < next_,
                 "campaign: the result of a seed that was not taken");
  waiting_[position - settled_] = std::move(run);
}

void SeedLedger::end(CampaignEnd why) noexcept {
  if (ended_) return;
  ended_ = true;
  result_.end = why;
}

void SeedLedger::close(const Examiner& examine) {
  ended_ = true;
  for (auto& run : waiting_) {
    if (run && !closed_) account(std::move(*run), examine);
  }
  waiting_.clear();
  closed_ = true;
}

CampaignResult SeedLedger::take_result() {
  const bool cut_short =
      result_.end == CampaignEnd::interrupted || result_.end == CampaignEnd::time_budget;
  // All seeds ended before the campaign was stopped.
  if (cut_short && done() == planned_ && chosen_.empty()) result_.end = CampaignEnd::all_seeds;
  return std::move(result_);
}

void SeedLedger::settle(const Examiner& examine) {
  while (!waiting_.empty() && waiting_.front()) {
    RunResult run = std::move(*waiting_.front());
    waiting_.pop_front();
    ++settled_;
    if (!closed_) account(std::move(run), examine);
  }
}

void SeedLedger::account(RunResult run, const Examiner& examine) {
  if (run.violation && examine && !is_unfinished(run)) examine(run);
  result_.add(run);
  if (!run.violation) return;
  if (options_.failed && !is_unfinished(run)) options_.failed(run);
  const bool are_enough = options_.failures_max > 0 &&
                          result_.failed + result_.unfinished.seeds >= options_.failures_max;
  if (!are_enough && !run.is_wrong_setup) return;
  closed_ = true;
  // This reason replaces any earlier one.
  ended_ = true;
  result_.end = run.is_wrong_setup ? CampaignEnd::wrong_setup : CampaignEnd::failures_max;
}

}  // namespace piccolo::sim
