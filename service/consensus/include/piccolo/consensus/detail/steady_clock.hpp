#pragma once

// The leader's part of a group's steady time. Each entry says how much time has passed since the
// previous one, and the state machine adds that up. A leader only counts what its own monotonic
// clock has measured since its election. All earlier entries were made before that, so the time
// between two entries is never more than the time that has really passed.

#include <algorithm>
#include <set>

#include "piccolo/consensus/detail/clock_check.hpp"
#include "piccolo/consensus/detail/parts.hpp"

namespace piccolo::consensus {

class SteadyClock {
 public:
  explicit SteadyClock(const Parts& parts);

  // This member has just become the leader.
  void elected() noexcept {
    counted_until_ = env_.clock.now();
    counted_ = Duration(0);
  }
  // For the next entry.
  Duration uncounted(TimePoint now) const noexcept {
    return std::max(Duration(0), now - counted_until_);
  }
  // An entry with this much of that time is in the log.
  void count(Duration time) noexcept {
    counted_until_ += time;
    counted_ += time;
  }
  // The sum of this leader's entries.
  Duration counted() const noexcept { return counted_; }
  // From when on the next entry would bring that sum to this much.
  TimePoint moment_of(Duration sum) const noexcept { return counted_until_ + (sum - counted_); }

  // Call it periodically. While the time matters, a leader asks the other voters for their clocks,
  // and holds the time back if its own is faster than those of a majority.
  void check_drift(bool does_time_matter);

 private:
  Task<void> ask_for_clock(raft::ServerId server);

  Env& env_;
  const raft::Raft& raft_;
  Links& links_;
  Steps& steps_;

  Duration counted_{0};
  TimePoint counted_until_;
  ClockCheck check_;
  std::set<raft::ServerId> asked_;
};

}  // namespace piccolo::consensus
