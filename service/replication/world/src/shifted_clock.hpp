#pragma once

// Lets the world run the user's code at another time. Two calls in a row would usually see the same
// second, so an `apply` that uses the real clock could look deterministic.

namespace piccolo::replication::detail {

// While it exists, `time`, `gettimeofday`, `clock_gettime` and the clocks of std::chrono are more
// than a year ahead for this thread.
class ShiftedClock {
 public:
  ShiftedClock() noexcept;
  ~ShiftedClock();
  ShiftedClock(const ShiftedClock&) = delete;
  ShiftedClock& operator=(const ShiftedClock&) = delete;
};

}  // namespace piccolo::replication::detail
