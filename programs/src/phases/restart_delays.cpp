#include "restart_delays.hpp"

#include <algorithm>

namespace piccolo::programs {

RestartDelay delays_of_node(const World& world, Duration recovery_timeout) {
  using namespace std::chrono_literals;
  const Duration longest = std::clamp<Duration>(recovery_timeout / 8, 1s, 8s);
  return [&world, longest, failures = 0, last = TimePoint()](int code) mutable {
    constexpr int quick_restarts = 3;
    failures = code == 0 || world.now() - last > 30s ? 1 : failures + 1;
    last = world.now();
    const int doublings = std::clamp(failures - quick_restarts, 0, 3);
    return std::optional(std::min<Duration>(1s * (1 << doublings), longest));
  };
}

RestartDelay delays_until_success() {
  using namespace std::chrono_literals;
  return [delay = Duration(0)](int code) mutable -> std::optional<Duration> {
    delay = code == 0 ? Duration(0) : std::clamp<Duration>(2 * delay, 100ms, 2s);
    if (code == 0) return std::nullopt;
    return delay;
  };
}

}  // namespace piccolo::programs
