#include "time_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "member/group_time.hpp"

namespace piccolo::replication::detail {
namespace {

constexpr Duration rounding = std::chrono::milliseconds(1);

// A fault can make a clock a tenth faster.
Duration on_fastest_clock(TimePoint time) noexcept { return time.time_since_epoch() / 8 * 9; }

}  // namespace

void TimeChecks::settled() {
  const Duration now = sim_.world().now().time_since_epoch();
  for (std::size_t node = 0; node < clocks_.size(); ++node) {
    if (clocks_[node] != nullptr)
      leads_[node] = std::max(leads_[node], clocks_[node]->wall_now().time_since_epoch() - now);
  }
}

std::string TimeChecks::check_wall_time(WallTime time, std::size_t majority) const {
  std::vector<Duration> leads = leads_;
  std::ranges::sort(leads, std::greater());
  if (majority > leads.size() || leads[majority - 1] == Duration::min()) return {};
  const WallTime reached(leads[majority - 1] + on_fastest_clock(sim_.world().now()));
  if (time <= reached + GroupTime::tolerance + rounding) return {};
  return "an entry has a wall time that is far ahead of what the clocks of a majority have shown";
}

std::string TimeChecks::check_elapsed(const Moment& began, Duration elapsed) {
  const TimePoint now = sim_.world().now();
  const bool has_drift = has_had(FaultKind::clock_drift);
  const bool is_ahead = has_drift ? elapsed - on_fastest_clock(now) - rounding > lead_with_drift_
                                  : elapsed - now.time_since_epoch() - rounding > lead_;
  if (is_ahead) return "`Context::elapsed` has run ahead of the real time";
  lead_ = std::min(lead_, elapsed - began.at.time_since_epoch());
  lead_with_drift_ = std::min(lead_with_drift_, elapsed - on_fastest_clock(began.at));

  // One leader with a correct clock loses no time.
  const std::optional<Executed> last = std::exchange(last_, Executed{began, now, elapsed});
  if (!last || last->elapsed == Duration(0) || is_restored_ || has_drift ||
      has_had(FaultKind::suspend) || last->began.leaders != checks_.leaders())
    return {};
  if (elapsed - last->elapsed + rounding >= began.at - last->at) return {};
  return fmt::format("`Context::elapsed` has only moved by {} in at least {} with the same leader",
                     format_duration(elapsed - last->elapsed),
                     format_duration(began.at - last->at));
}

void TimeChecks::restored() {
  is_restored_ = true;
  lead_ = lead_with_drift_ = Duration::max();
}

}  // namespace piccolo::replication::detail
