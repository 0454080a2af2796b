#include "open_requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "piccolo/config/printable.hpp"
#include "piccolo/sim/scenario.hpp"
#include "run/run_facts.hpp"

namespace piccolo::programs {

// The condition only keeps the recovery going. The verdict comes first, and has the user's NAME.
void OpenRequests::await_in_recovery() {
  sim::Simulation& simulation = judge_.simulation;
  const Duration timeout = simulation.facts().recovery_timeout;
  simulation.eventually("@begin", timeout, [this] { return !is_waiting(); });
  simulation.counts_itself("@begin");
  simulation.at_heal([this, timeout, &world = simulation.world()] {
    if (is_waiting()) world.at(world.now() + timeout, [this] { report_open(); });
  });
}

// A retry may begin an open request again.
void OpenRequests::begin(const LineOrigin& origin, CheckFields fields) {
  const std::string& name = fields[0];
  const std::string& id = fields[1];
  judge_.count_name(name);
  judge_.count_stored(id.size());
  const bool is_awaited = origin.phase != CheckPhase::recovery;
  if (is_awaited && has_ended_.empty()) await_in_recovery();
  if (const auto [found, is_new] = has_ended_.try_emplace(name, false); is_new) {
    judge_.evaluated("@begin " + name, origin, false);
    judge_.require(fmt::format("`@begin {0}` had nothing to check: no request that began before "
                               "the end of the faults had an `@end {0}`",
                               one_line(name)),
                   [&has_ended = found->second] { return has_ended; });
  }
  const bool is_new = open_[origin.process].try_emplace({name, id}, origin).second;
  if (is_new && is_awaited) ++awaited_;
}

void OpenRequests::end(const LineOrigin& origin, CheckFields fields) {
  const std::string& name = fields[0];
  const std::string& id = fields[1];
  judge_.count_name(name);
  const auto found = open_[origin.process].extract({name, id});
  if (found.empty()) {
    return judge_.simulation.warn(
        fmt::format("{0} printed `@end {1} ID` without an open `@begin {1} ID` of its own; print "
                    "both with the same ID",
                    judge_.who(origin.process), one_line(name)));
  }
  const LineOrigin& begun = found.mapped();
  const bool is_awaited = begun.phase != CheckPhase::recovery;
  has_ended_.at(name) |= is_awaited;
  judge_.evaluated("@begin " + name, begun, is_awaited);
  const auto [lasted, is_first] = has_lasted_.try_emplace(name, false);
  lasted->second |= origin.at > begun.at;
  if (is_first) {
    judge_.simulation.expect_in_some_run(
        fmt::format("`@begin {}` cannot fail: each `@end` came at the same instant; make the "
                    "request between the two lines",
                    one_line(name)),
        [&has_lasted = lasted->second] { return has_lasted; });
  }
  remove(begun);
}

void OpenRequests::program_ended(ProcessId process) {
  auto found = open_.extract(process);
  dropped_ = found.empty() ? decltype(dropped_)() : std::move(found.mapped());
  for (const auto& [key, begun] : dropped_) remove(begun);
}

void OpenRequests::report_hang(ProcessId process,
                               const std::function<bool(TimePoint)>& is_excused) const {
  const auto hung = std::ranges::find_if(dropped_, [&](const Request& each) {
    return each.second.process == process && !is_excused(each.second.at);
  });
  if (hung != dropped_.end())
    return report(*hung, "when a timeout ends its client", dropped_.size());
  // It has not had the whole recovery, so this is no failure.
  sim::Simulation& simulation = judge_.simulation;
  const Duration calm =
      simulation.scenario().recovery_timeout.value_or(std::chrono::minutes(1)) / 4;
  const TimePoint since = simulation.world().now() - calm;
  for (const auto& [key, begun] : dropped_) {
    if (begun.process != process || begun.at > since || is_excused(since)) continue;
    simulation.expect_in_some_run(
        fmt::format(
            "a request of `@begin {}` had been open for {} without a fault when a timeout ended "
            "its client; remove that timeout to see whether it hangs, or print `@end` after it",
            one_line(key.first), format_duration(calm)),
        [] { return false; });
  }
}

// Node.js exits with 0 when a lost promise leaves it nothing to wait for.
void OpenRequests::report_abandoned(ProcessId process, const std::string& section, bool is_failure,
                                    bool can_forbid) {
  sim::Simulation& simulation = judge_.simulation;
  for (const auto& [key, begun] : dropped_) {
    if (begun.process != process) continue;
    const auto& [name, id] = key;
    if (is_failure) {
      judge_.evaluated("@begin " + name, begun, true);
      judge_.fail(
          name,
          fmt::format("{}, which {} began {}, is abandoned: its client has exited with 0{}",
                      Judge::shown(id), judge_.who(process), Judge::when(begun), judge_.caveat()),
          {}, Judge::is_distinctive(id) ? id : "");
      continue;
    }
    std::string pattern = fmt::format("{} abandons {}", section, one_line(name));
    if (!abandoned_.insert(pattern).second) continue;
    simulation.facts().warn(
        {.text = fmt::format("{} abandoned the request {} of `@begin {}`, and exited with 0; "
                             "`may_exit = false`{} makes this a failure",
                             judge_.who(process), Judge::shown(id), one_line(name),
                             can_forbid ? "" : " in place of `must_succeed`"),
         .seed = simulation.world().seed(),
         .pattern = std::move(pattern)});
  }
}

void OpenRequests::remove(const LineOrigin& begun) {
  if (begun.phase == CheckPhase::recovery || --awaited_ > 0) return;
  if (judge_.simulation.healed() && when_all_ended_) when_all_ended_();
}

void OpenRequests::report_open() const {
  const Request* oldest = nullptr;
  for (const auto& [process, requests] : open_) {
    for (const auto& each : requests) {
      if (each.second.phase == CheckPhase::recovery) continue;
      if (oldest == nullptr || each.second.at < oldest->second.at) oldest = &each;
    }
  }
  if (oldest != nullptr) report(*oldest, "at the end of the recovery", awaited_);
}

void OpenRequests::report(const Request& request, std::string_view until,
                          std::uint64_t count) const {
  const auto& [key, begun] = request;
  std::string detail =
      fmt::format("{}, which {} began {}, is still open {}", Judge::shown(key.second),
                  judge_.who(begun.process), Judge::when(begun), until);
  if (count > 1) detail += fmt::format("\n{} requests are open", count);
  judge_.evaluated("@begin " + key.first, begun, true);
  const std::string invariant = one_line(key.first);
  judge_.simulation.group_by_name(invariant);
  judge_.simulation.facts().subjects[invariant] = begun.process;
  judge_.simulation.timed_out(invariant, detail + judge_.caveat());
  if (Judge::is_distinctive(key.second)) judge_.simulation.name_value(invariant, key.second);
}

}  // namespace piccolo::programs
