#pragma once

// Warns about a task that holds the event loop for too long. While it computes or blocks, no other
// task of its loop runs, so heartbeats and replies are late. The simulator cannot show this,
// because computing takes no time there.

#include <cstdint>
#include <ctime>
#include <map>
#include <string>

#include "piccolo/core/clock.hpp"
#include "piccolo/core/executor.hpp"
#include "piccolo/core/rare_line.hpp"

namespace piccolo::real {

class SlowTasks {
 public:
  SlowTasks(Executor& executor, Logger& log, Clock& clock, Duration limit) noexcept
      : executor_(executor), log_(log), clock_(clock), limit_(limit) {}

  // Runs ready fibers for at most this many resumptions, and times each of them.
  void run(std::uint64_t resumptions) {
    if (executor_.idle()) return;
    for (Duration began = coarse_time(); resumptions > 0 && !executor_.idle();) {
      const Executor::Mark mark = executor_.mark();
      resumptions -= executor_.run(resumptions);
      const Duration ended = coarse_time();
      if (ended - began > limit_) [[unlikely]]
        warn(mark, ended - began);
      began = ended;
    }
  }

 private:
  // This clock only moves every few milliseconds, and is several times cheaper than the exact one.
  static Duration coarse_time() noexcept {
    timespec time{};
    static_cast<void>(::clock_gettime(CLOCK_MONOTONIC_COARSE, &time));
    return std::chrono::seconds(time.tv_sec) + Duration(time.tv_nsec);
  }
  void warn(const Executor::Mark& mark, Duration time);

  Executor& executor_;
  Logger& log_;
  Clock& clock_;
  const Duration limit_;
  std::map<std::string, RareLine> lines_;  // by the description of the task
};

}  // namespace piccolo::real
