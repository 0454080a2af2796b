#pragma once

// Watches the user's functions that run on the event loop. It warns if they take so long that
// heartbeats are late, and knows which one is running, in case that crashes.

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "piccolo/core/env.hpp"
#include "piccolo/core/rare_line.hpp"
#include "state/state.hpp"

namespace piccolo::replication::detail {

class UserCalls final : public CallObserver {
 public:
  struct Call {
    std::string_view function;  // empty between calls
    std::string_view request;
    std::uint64_t entry = 0;  // of the log, or 0
  };

  UserCalls(Env& env, Duration leader_timeout) noexcept
      : env_(env), leader_timeout_(leader_timeout) {}

  // The next calls belong to this entry, until `end_turn`.
  void at_entry(std::uint64_t index) noexcept { running_.entry = index; }
  void begins(std::string_view function, std::string_view request) noexcept override;
  void ends() noexcept override;
  // Of the calls since the last `end_turn`.
  Duration time_of_turn() const noexcept { return total_; }
  // Call it before the event loop can go on.
  void end_turn();

  const Call& running() const noexcept { return running_; }

 private:
  Env& env_;
  const Duration leader_timeout_;
  Call running_;
  TimePoint began_;
  Call slowest_;
  Duration longest_{0};
  Duration total_{0};
  std::map<std::pair<std::string_view, std::string_view>, RareLine> lines_;
};

}  // namespace piccolo::replication::detail
