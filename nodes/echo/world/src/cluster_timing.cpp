#include "cluster_timing.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "time_bounds.hpp"

namespace piccolo::sim {

ClusterTiming::ClusterTiming(Simulation& sim, const TimingConfig& timing, bool one_entry)
    : sim_(sim), world_(sim.world()), timing_(timing), one_entry_(one_entry) {}

void ClusterTiming::closed(const StreamEnd& end) {
  if (end.role == Role::client) end_attempt(end.process, end.remote);
}

void ClusterTiming::connected(const StreamEnd& end) {
  const auto attempt = attempts_.find({end.process, end.remote});
  if (attempt == attempts_.end()) return;
  attempt->second.state = Attempt::State::connected;
  attempt->second.backoff = timing_.retry;
  attempt->second.is_backoff_known =
      is_early(world_.now() - attempt->second.since, timing_.connect_timeout);
}

void ClusterTiming::connect_failed(ProcessId process, const Endpoint& remote,
                                   const std::error_code&) {
  end_attempt(process, remote);
}

void ClusterTiming::end_attempt(ProcessId process, const Endpoint& remote) {
  const auto attempt = attempts_.find({process, remote});
  if (attempt == attempts_.end()) return;
  attempt->second.state = Attempt::State::ended;
  attempt->second.since = world_.now();
}

// Nothing reports an attempt that the node gave up, so it ends with the time-out.
Duration ClusterTiming::until_over(const Attempt& attempt) const noexcept {
  return attempt.state == Attempt::State::started ? timing_.connect_timeout : Duration(0);
}

void ClusterTiming::connecting(ProcessId process, const Endpoint& remote) {
  if (!one_entry_) return;
  const auto [place, is_first] = attempts_.try_emplace({process, remote});
  if (!is_first) {
    check_not_early(process, remote, place->second);
    check_not_late(process, remote, place->second);
  }
  const Duration backoff =
      is_first ? timing_.retry : std::min(2 * place->second.backoff, timing_.retry_max);
  place->second = {Attempt::State::started, world_.now(), backoff, place->second.is_backoff_known};
}

void ClusterTiming::check_not_early(ProcessId process, const Endpoint& remote,
                                    const Attempt& attempt) {
  if (attempt.state == Attempt::State::connected || !early_retry_.empty()) return;
  const Duration waited = world_.now() - attempt.since;
  // A thread can be paused after it has set the time-out, and before it connects.
  const Duration head_start = sim_.paused(process, attempt.since - until_over(attempt)) -
                              sim_.paused(process, attempt.since);
  const Duration shortest = until_over(attempt) - head_start + attempt.backoff -
                            attempt.backoff / 100 * timing_.retry_jitter_percent;
  if (!is_early(waited, shortest)) return;
  early_retry_ =
      fmt::format("{} retried [{}] after {}, but must wait {}", world_.process_name(process),
                  remote, format_duration(waited), format_duration(shortest));
}

void ClusterTiming::check_not_late(ProcessId process, const Endpoint& remote,
                                   const Attempt& attempt) {
  if (attempt.state == Attempt::State::connected) return;
  const Duration longest =
      until_over(attempt) + (attempt.is_backoff_known ? attempt.backoff : timing_.retry_max);
  if (!is_late(sim_, process, attempt.since, world_.now(), longest)) return;
  sim_.violated("retry_pace", fmt::format("{} did not retry [{}] for {}, but must do so after {}",
                                          world_.process_name(process), remote,
                                          format_duration(world_.now() - attempt.since),
                                          format_duration(longest)));
}

void ClusterTiming::process_ended(ProcessId process, bool) {
  const auto first = attempts_.lower_bound({process, Endpoint()});
  auto last = first;
  for (; last != attempts_.end() && last->first.first == process; ++last) {
    check_not_late(process, last->first.second, last->second);
  }
  attempts_.erase(first, last);
}

}  // namespace piccolo::sim
