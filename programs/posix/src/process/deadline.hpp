#pragma once

// For system calls that wait until a clock shows a given time.

#include "process/waiter.hpp"
#include "time/clocks.hpp"

namespace piccolo::posix {

// False if the time has come. Otherwise `waiter` will wake up then, or when the wall clock steps.
// Call it each time that the system call is repeated.
inline bool wait_until_clock(Waiter& waiter, const Clocks& clocks, ClockBase base, Duration time) {
  if (clocks.peek(base) >= time) return false;
  waiter.wait_until(clocks.when(base, time));
  if (base != ClockBase::monotonic) waiter.wait_for(clocks.wall_stepped());
  return true;
}

}  // namespace piccolo::posix
