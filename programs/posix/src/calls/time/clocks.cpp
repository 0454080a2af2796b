// Reading clocks and processor time.

#include <sys/resource.h>

#include <cerrno>
#include <chrono>

#include "calls/call.hpp"
#include "calls/time/kernel_clock.hpp"
#include "calls/time/time.hpp"
#include "files/times.hpp"
#include "scheduler/time_slice.hpp"

namespace piccolo::posix {
namespace {

Duration read_clock(const Call& call, ClockBase base, bool is_coarse = false) noexcept {
  const Clocks& clocks = call.process.clocks;
  const Duration time = clocks.read(base, call.thread.time_slice->time_of_reading());
  return is_coarse ? clocks.peek_coarse(base) : time;
}

timeval time_of_day(const Call& call) noexcept {
  return to_timeval(read_clock(call, ClockBase::wall));
}

}  // namespace

SysResult sys_clock_gettime(const Call& call, ClockId id, GuestPtr<timespec> time) {
  const auto clock = find_clock(call, id.value);
  if (!clock) return -EINVAL;
  if (clock->account == nullptr)
    return call.write(time, to_timespec(read_clock(call, clock->base(), clock->is_coarse)));
  return call.write(time, to_timespec(clock->processor_time()));
}

SysResult sys_clock_getres(const Call& call, ClockId id, GuestPtr<timespec> resolution) {
  const auto clock = find_clock(call, id.value);
  if (!clock) return -EINVAL;
  return call.write_if_wanted(resolution, to_timespec(clock->is_coarse ? jiffy : Duration(1)));
}

SysResult sys_gettimeofday(const Call& call, GuestPtr<timeval> time,
                           GuestPtr<struct timezone> zone) {
  if (call.write_if_wanted(time, time_of_day(call)) < 0) return -EFAULT;
  return call.write_if_wanted(zone, {});
}

SysResult sys_time(const Call& call, GuestPtr<time_t> time) {
  const time_t now = time_of_day(call).tv_sec;
  return call.write_if_wanted(time, now) < 0 ? -EFAULT : now;
}

SysResult sys_adjtimex(const Call& call, GuestPtr<timex> state) {
  return sys_clock_adjtime(call, {CLOCK_REALTIME}, state);
}

// The kernel believes that its clock is synchronised, whatever faults do to it.
SysResult sys_clock_adjtime(const Call& call, ClockId id, GuestPtr<timex> state) {
  const auto wanted = call.read(state);
  if (!wanted) return -EFAULT;
  if (!find_clock(call, id.value)) return -EINVAL;
  if (id.value != CLOCK_REALTIME) return -EOPNOTSUPP;
  constexpr unsigned like_adjtime = 0x8000;
  if ((wanted->modes & like_adjtime) != 0 && (wanted->modes & ADJ_OFFSET) == 0) return -EINVAL;
  if (wanted->modes != 0 && wanted->modes != ADJ_OFFSET_SS_READ)
    return call.refuse(EPERM, "adjusting the clock");
  timex answer{};
  answer.modes = wanted->modes;
  answer.maxerror = 1000;  // microseconds
  answer.esterror = 100;
  answer.status = STA_PLL;
  answer.constant = 2;
  answer.precision = 1;
  answer.tolerance = 500L << 16U;  // ppm
  answer.time = time_of_day(call);
  answer.tick = 10'000;
  return call.write(state, answer) < 0 ? -EFAULT : TIME_OK;
}

SysResult sys_times(const Call& call, GuestPtr<tms> used) {
  const CpuTime& own = call.process.timers.used();
  const CpuTime& children = call.process.timers.children;
  const tms ticks{to_ticks(own.user), to_ticks(own.system), to_ticks(children.user),
                  to_ticks(children.system)};
  if (call.write_if_wanted(used, ticks) < 0) return -EFAULT;
  return to_ticks(read_clock(call, ClockBase::monotonic));
}

SysResult sys_getrusage(const Call& call, int who, GuestPtr<rusage> used) {
  switch (who) {
    case RUSAGE_SELF:
      return call.write(used, to_rusage(call.process.timers.used()));
    case RUSAGE_CHILDREN:
      return call.write(used, to_rusage(call.process.timers.children));
    case RUSAGE_THREAD:
      return call.write(used, to_rusage(call.thread.cpu_time));
    default:
      return -EINVAL;
  }
}

}  // namespace piccolo::posix
