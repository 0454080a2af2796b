#include "member/user_calls.hpp"

#include <chrono>

#include "piccolo/core/in_words.hpp"

namespace piccolo::replication::detail {

void UserCalls::begins(std::string_view function, std::string_view request) noexcept {
  running_.request = request;
  running_.function = function;
  began_ = env_.clock.now();
}

void UserCalls::ends() noexcept {
  const Duration time = env_.clock.now() - began_;
  total_ += time;
  if (time > longest_) {
    longest_ = time;
    slowest_ = running_;
  }
  running_.function = {};
}

void UserCalls::end_turn() {
  const auto rounded = [](Duration time) {
    return in_words(std::chrono::floor<std::chrono::milliseconds>(time));
  };
  running_.entry = 0;
  const Duration longest = std::exchange(longest_, Duration(0));
  const Duration total = std::exchange(total_, Duration(0));
  if (total <= leader_timeout_ / 2) return;
  RareLine& line =
      lines_.try_emplace({slowest_.function, slowest_.request}, LogLevel::warn).first->second;
  const LogLevel level = line.count(env_.clock.now());
  env_.log.log(level,
               "The state machine held up this member for {}, and its slowest call was `{}({})`, "
               "with {} (times so far: {}). That can cause an election. Make it faster, or raise "
               "`leader_timeout` (--leader-timeout), which is {}, on all members",
               rounded(total), slowest_.function, slowest_.request, rounded(longest), line.times(),
               in_words(leader_timeout_));
}

}  // namespace piccolo::replication::detail
