#include "member/group_time.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <vector>

#include "piccolo/core/in_words.hpp"
#include "state/formats.hpp"

namespace piccolo::replication::detail {

std::optional<WallTime> GroupTime::now() {
  const raft::Configuration& members = driver_.raft().configuration();
  const WallTime own = env_.clock.wall_now();
  const WallTime monotonic(env_.clock.now().time_since_epoch());
  ahead_ = Duration(0);
  if (driver_.settings().format == first_format) return own;
  std::erase_if(offsets_, [&members](const auto& each) { return !members.has_voter(each.first); });
  std::vector<WallTime> clocks;
  for (const raft::Server& server : members.servers) {
    if (!server.votes) continue;
    if (server.id == driver_.raft().self()) {
      clocks.push_back(own);
      continue;
    }
    if (const std::optional<WallTime> clock = driver_.links().wall_clock_of(server.id)) {
      offsets_[server.id] = *clock - monotonic;
    } else if (driver_.links().hello_of(server.id) != nullptr) {
      offsets_[server.id].reset();
    }
    const auto offset = offsets_.find(server.id);
    if (offset == offsets_.end()) continue;
    if (!offset->second) return own;
    clocks.push_back(monotonic + *offset->second);
  }
  if (clocks.size() < members.majority()) return std::nullopt;
  std::ranges::sort(clocks, std::greater());
  const WallTime reached = clocks[members.majority() - 1];
  if (own <= reached + tolerance) return own;
  ahead_ = own - reached;
  return reached;
}

void GroupTime::review(WallTime logged) {
  const auto rounded = [](Duration time) {
    return in_words(std::chrono::floor<std::chrono::seconds>(time));
  };
  const std::optional<WallTime> next = now();
  if (!next || !driver_.is_leader()) {
    standstill_ = Duration(0);
  } else {
    standstill_ = std::max(logged, *next) - *next;
  }
  if (ahead_ > Duration(0)) {
    env_.log.log(
        ahead_line_.count(env_.clock.now()),
        "The wall clock of this member is {} ahead of the time that a majority has reached, "
        "so commands do not get their time from it. Correct the clocks",
        rounded(ahead_));
  }
  if (standstill_ >= std::chrono::seconds(1)) {
    env_.log.log(standstill_line_.count(env_.clock.now()),
                 "`Context::time` stands still for another {}, because an earlier command got its "
                 "time from a clock that was ahead of the present one. Check the clocks",
                 rounded(standstill_));
  }
}

}  // namespace piccolo::replication::detail
