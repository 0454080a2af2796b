#pragma once

// Ends a campaign or a search when its time budget is used up, or when the user interrupts it.

#include <atomic>
#include <chrono>
#include <optional>

#include "piccolo/sim/campaign.hpp"

namespace piccolo::sim {

class TimeLimit {
 public:
  // Starts the time. `interrupted` can be null.
  TimeLimit(const std::optional<Duration>& budget, const std::atomic<bool>* interrupted)
      : budget_(budget), interrupted_(interrupted) {}

  Duration elapsed() const { return std::chrono::steady_clock::now() - start_; }

  // The reason to end, `interrupted` or `time_budget`, or nothing. `used` is the time that counts
  // against the budget.
  std::optional<CampaignEnd> reached(Duration used) const {
    if (interrupted_ != nullptr && *interrupted_) return CampaignEnd::interrupted;
    if (budget_ && used >= *budget_) return CampaignEnd::time_budget;
    return std::nullopt;
  }

 private:
  std::optional<Duration> budget_;
  const std::atomic<bool>* interrupted_;
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
};

}  // namespace piccolo::sim
