#pragma once

// Measures how long a system takes to fail over: the longest gap in its progress while its leader
// is out.

#include <algorithm>
#include <cstdint>

#include "piccolo/core/time.hpp"

namespace piccolo::sim {

class FailoverMeter {
 public:
  FailoverMeter(TimePoint now, std::uint64_t progress) noexcept
      : progress_(progress), progress_at_(now) {}

  void sample(TimePoint now, std::uint64_t progress) noexcept {
    if (progress == progress_) return;
    longest_gap_ = std::max(longest_gap_, now - progress_at_);
    progress_ = progress;
    progress_at_ = now;
  }

  // 0 if the system is still in its longest gap, and so has not failed over.
  Duration failover(TimePoint now) const noexcept {
    return now - progress_at_ > longest_gap_ ? Duration(0) : longest_gap_;
  }

 private:
  std::uint64_t progress_;
  TimePoint progress_at_;
  Duration longest_gap_{0};
};

}  // namespace piccolo::sim
