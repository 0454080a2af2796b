#include "piccolo/consensus/detail/steady_clock.hpp"

#include <charconv>
#include <cstdint>
#include <optional>
#include <string_view>

namespace piccolo::consensus {
namespace {

// Reads the answer to a `clock_request`. It is limited, so that no difference can overflow.
std::optional<Duration> clock_in(std::string_view answer) noexcept {
  constexpr std::int64_t limit = std::int64_t{1} << 61U;
  std::int64_t number = 0;
  if (!answer.starts_with(':') ||
      std::from_chars(answer.data() + 1, answer.data() + answer.size(), number).ec != std::errc())
    return std::nullopt;
  return Duration(std::clamp(number, -limit, limit));
}

}  // namespace

SteadyClock::SteadyClock(const Parts& parts)
    : env_(parts.env),
      raft_(parts.raft),
      links_(parts.links),
      steps_(parts.steps),
      check_(parts.settings.leader_timeout) {}

void SteadyClock::check_drift(bool does_time_matter) {
  if (raft_.role() != raft::Role::leader || !does_time_matter) return check_.clear();
  const Duration gain = check_.take_gain(raft_.configuration().majority(), env_.clock.now());
  if (gain > Duration(0)) env_.probes.reached("store time held back");
  counted_until_ += gain;
  for (const raft::Server& server : raft_.configuration().servers) {
    if (!server.votes || server.id == raft_.self() || links_.hello_of(server.id) == nullptr)
      continue;
    if (asked_.insert(server.id).second) steps_.spawn(ask_for_clock(server.id));
  }
}

Task<void> SteadyClock::ask_for_clock(raft::ServerId server) {
  const TimePoint asked = env_.clock.now();
  const ForwardResult result = co_await links_.forward(server, false, clock_request, 1, 2);
  asked_.erase(server);
  const Hello* const hello = links_.hello_of(server);
  const std::optional<Duration> clock = clock_in(result.replies);
  if (hello != nullptr && clock)
    check_.add(server, {hello->instance, *clock, asked, env_.clock.now()});
}

}  // namespace piccolo::consensus
