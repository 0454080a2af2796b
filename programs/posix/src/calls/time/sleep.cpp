// nanosleep(2) and clock_nanosleep(2).

#include <algorithm>
#include <cerrno>
#include <memory>

#include "calls/call.hpp"
#include "calls/time/kernel_clock.hpp"
#include "calls/time/time.hpp"
#include "files/times.hpp"
#include "process/deadline.hpp"
#include "scheduler/time_slice.hpp"

namespace piccolo::posix {
namespace {

SysResult keep_sleeping(const Call& call, Duration left, GuestPtr<timespec> remaining) {
  if (!remaining || !call.process.is_interrupted(call.thread)) return call_waits;
  return call.write(remaining, to_timespec(left)) < 0 ? -EFAULT : call_waits;
}

// No step of the wall clock affects it.
SysResult sleep_for(const Call& call, Duration time, GuestPtr<timespec> remaining) {
  if (!call.thread.is_repeated)
    time = call.thread.time_slice->time_of_sleep(time, call.thread.options.timer_slack);
  const TimePoint end = call.thread.deadline_after(time);
  const Duration left = end - call.process.clocks.now();
  if (left.count() <= 0) return 0;
  call.thread.wait_until(end);
  return keep_sleeping(call, left, remaining);
}

// Also counts the time in which the host is suspended.
SysResult sleep_on_boot_time(const Call& call, Duration time, GuestPtr<timespec> remaining) {
  const Clocks& clocks = call.process.clocks;
  const Duration now = clocks.peek(ClockBase::boot);
  std::shared_ptr<void>& state = call.thread.wait_state;
  if (!call.thread.is_repeated)
    state = std::make_shared<Duration>(saturating_add(TimePoint(now), time).time_since_epoch());
  const Duration end = *static_cast<const Duration*>(state.get());
  if (!wait_until_clock(call.thread, clocks, ClockBase::boot, end)) return 0;
  return keep_sleeping(call, end - now, remaining);
}

// Like Linux, this looks at processor time at each timer interrupt.
SysResult sleep_on_processor_time(const Call& call, const KernelClock& clock, Duration time,
                                  bool is_absolute, GuestPtr<timespec> remaining) {
  if (clock.measures.thread == call.thread.id) return -EINVAL;
  std::shared_ptr<void>& state = call.thread.wait_state;
  if (!call.thread.is_repeated)
    state = std::make_shared<Duration>(is_absolute ? time : clock.processor_time() + time);
  const Duration left = *static_cast<const Duration*>(state.get()) - clock.processor_time();
  if (left.count() <= 0) return 0;
  call.thread.wait_until(call.process.clocks.now() + jiffy);
  return is_absolute ? call_waits : keep_sleeping(call, left, remaining);
}

}  // namespace

SysResult sys_nanosleep(const Call& call, GuestPtr<const timespec> time,
                        GuestPtr<timespec> remaining) {
  return sys_clock_nanosleep(call, {CLOCK_MONOTONIC}, {}, time, remaining);
}

SysResult sys_clock_nanosleep(const Call& call, ClockId id, Flags<timer_set_flags> flags,
                              GuestPtr<const timespec> time, GuestPtr<timespec> remaining) {
  const auto clock = find_clock(call, id.value);
  if (!clock) return -EINVAL;
  if (clock->use == KernelClock::Use::read_only || id.value == CLOCK_THREAD_CPUTIME_ID)
    return -EOPNOTSUPP;
  const auto given = call.read(time);
  if (!given) return -EFAULT;
  const auto wanted = to_duration(*given);
  if (!wanted) return -EINVAL;
  if (clock->use == KernelClock::Use::alarm) return -EPERM;
  const bool is_absolute = flags.has(TIMER_ABSTIME);
  if (clock->account != nullptr)
    return sleep_on_processor_time(call, *clock, *wanted, is_absolute, remaining);
  if (!is_absolute && clock->base() == ClockBase::boot)
    return sleep_on_boot_time(call, *wanted, remaining);
  if (!is_absolute) return sleep_for(call, *wanted, remaining);
  return wait_until_clock(call.thread, call.process.clocks, clock->base(), *wanted) ? call_waits
                                                                                    : 0;
}

}  // namespace piccolo::posix
