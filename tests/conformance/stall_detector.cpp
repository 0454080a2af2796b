#include "stall_detector.hpp"

#include <sched.h>

#include <algorithm>

namespace piccolo::conformance {
namespace {

constexpr std::chrono::milliseconds wake_interval{2};
constexpr std::chrono::milliseconds longest_gap = wake_interval + std::chrono::milliseconds(10);

void stay_on(std::size_t processor) {
  cpu_set_t only{};
  CPU_SET(processor, &only);
  ::sched_setaffinity(0, sizeof only, &only);
}

}  // namespace

StallDetector::StallDetector() {
  cpu_set_t allowed{};
  ::sched_getaffinity(0, sizeof allowed, &allowed);
  for (std::size_t processor = 0; processor < CPU_SETSIZE; ++processor) {
    if (!CPU_ISSET(processor, &allowed)) continue;
    auto& seen = last_seen_.emplace_back(Clock::now());
    threads_.emplace_back([processor, &seen](const std::stop_token& stop) {
      stay_on(processor);
      while (!stop.stop_requested()) {
        const Clock::time_point now = Clock::now();
        if (now - seen.load() > longest_gap) return;
        seen = now;
        std::this_thread::sleep_for(wake_interval);
      }
    });
  }
}

bool StallDetector::has_stalled() const {
  const Clock::time_point now = Clock::now();
  return std::ranges::any_of(last_seen_,
                             [now](const auto& seen) { return now - seen.load() > longest_gap; });
}

}  // namespace piccolo::conformance
