#pragma once

// Detects that a processor was unavailable for more than 10 ms, as happens on shared machines.
// One thread on each processor wakes up regularly while this object exists.

#include <atomic>
#include <chrono>
#include <deque>
#include <thread>
#include <vector>

namespace piccolo::conformance {

class StallDetector {
 public:
  StallDetector();

  // Includes a stall that has not ended yet. Any thread may call it.
  bool has_stalled() const;

 private:
  using Clock = std::chrono::steady_clock;

  // When each thread last ran in time. A thread that was late ends, so its entry stays old.
  std::deque<std::atomic<Clock::time_point>> last_seen_;
  std::vector<std::jthread> threads_;
};

}  // namespace piccolo::conformance
