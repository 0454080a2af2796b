// While a timer is pending, the leader logs entries without commands. They run the timer when it is
// due, and record the time that has passed, which a failover would otherwise lose.

#include <algorithm>

#include "member/replica.hpp"

namespace piccolo::replication::detail {

bool Replica::are_timers_stopped() const {
  return type_->timers_since != 0 && !driver_.membership().is_fresh() &&
         driver_.format_to_write() == first_format;
}

// Only one is on its way at a time, so they cannot pile up while nothing is committed.
TimePoint Replica::next_tick() const {
  const consensus::Progress& progress = driver_.progress();
  if (type_->timers_since == 0 || !driver_.is_leader() || machine() == nullptr || is_busy_ ||
      versions_.format == first_format || progress.applied < driver_.raft().log().last_index() ||
      !driver_.health().store_can_write() || driver_.snapshots().is_log_too_long())
    return TimePoint::max();
  const std::optional<Duration> timer = state_->next_timer();
  if (!timer) return TimePoint::max();
  const Duration elapsed = state_->context().elapsed;
  // The first one comes soon, so that even short terms make progress.
  const Duration longest =
      progress.applied <= own_first_ ? options_.heartbeat : options_.leader_timeout;
  const Duration left = std::clamp(*timer, elapsed, elapsed + longest) - elapsed;
  const consensus::SteadyClock& clock = driver_.steady_time();
  // Timers that are due within a short time share an entry.
  return std::max(clock.moment_of(clock.counted() + left), no_tick_before_);
}

void Replica::plan_tick() {
  const TimePoint at = next_tick();
  if (at != TimePoint::max() && collected_.empty()) driver_.timers().propose_at(at);
}

}  // namespace piccolo::replication::detail
