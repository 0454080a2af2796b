#pragma once

// Clocks, sleeps and timers.

#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/times.h>
#include <sys/timex.h>

#include <array>
#include <csignal>
#include <ctime>

#include "calls/arguments.hpp"
#include "calls/make_call.hpp"

struct rusage;

namespace piccolo::posix {

struct Call;

inline constexpr std::array clock_names{NAME(CLOCK_REALTIME),
                                        NAME(CLOCK_MONOTONIC),
                                        NAME(CLOCK_PROCESS_CPUTIME_ID),
                                        NAME(CLOCK_THREAD_CPUTIME_ID),
                                        NAME(CLOCK_MONOTONIC_RAW),
                                        NAME(CLOCK_REALTIME_COARSE),
                                        NAME(CLOCK_MONOTONIC_COARSE),
                                        NAME(CLOCK_BOOTTIME),
                                        NAME(CLOCK_REALTIME_ALARM),
                                        NAME(CLOCK_BOOTTIME_ALARM),
                                        NAME(CLOCK_TAI)};
inline constexpr std::array timer_set_flags{NAME(TIMER_ABSTIME)};
inline constexpr std::array timerfd_create_flags{NAME(TFD_CLOEXEC), NAME(TFD_NONBLOCK)};
inline constexpr std::array timerfd_set_flags{NAME(TFD_TIMER_ABSTIME),
                                              NAME(TFD_TIMER_CANCEL_ON_SET)};
inline constexpr std::array interval_timer_names{NAME(ITIMER_REAL), NAME(ITIMER_VIRTUAL),
                                                 NAME(ITIMER_PROF)};

using ClockId = Symbol<clock_names>;

// ---- clocks.cpp ----
SysResult sys_clock_gettime(const Call& call, ClockId id, GuestPtr<timespec> time);
SysResult sys_clock_getres(const Call& call, ClockId id, GuestPtr<timespec> resolution);
SysResult sys_gettimeofday(const Call& call, GuestPtr<timeval> time,
                           GuestPtr<struct timezone> zone);
SysResult sys_time(const Call& call, GuestPtr<time_t> time);
SysResult sys_adjtimex(const Call& call, GuestPtr<timex> state);
SysResult sys_clock_adjtime(const Call& call, ClockId id, GuestPtr<timex> state);
SysResult sys_times(const Call& call, GuestPtr<tms> used);
SysResult sys_getrusage(const Call& call, int who, GuestPtr<rusage> used);

// ---- sleep.cpp ----
SysResult sys_nanosleep(const Call& call, GuestPtr<const timespec> time,
                        GuestPtr<timespec> remaining);
SysResult sys_clock_nanosleep(const Call& call, ClockId id, Flags<timer_set_flags> flags,
                              GuestPtr<const timespec> time, GuestPtr<timespec> remaining);

// ---- timers.cpp ----
SysResult sys_alarm(const Call& call, unsigned seconds);
SysResult sys_getitimer(const Call& call, Symbol<interval_timer_names> which,
                        GuestPtr<itimerval> setting);
SysResult sys_setitimer(const Call& call, Symbol<interval_timer_names> which,
                        GuestPtr<const itimerval> setting, GuestPtr<itimerval> old_setting);
SysResult sys_timer_create(const Call& call, ClockId id, GuestPtr<const sigevent> event,
                           GuestPtr<int> timer_id);
SysResult sys_timer_settime(const Call& call, int timer_id, Flags<timer_set_flags> flags,
                            GuestPtr<const itimerspec> setting, GuestPtr<itimerspec> old_setting);
SysResult sys_timer_gettime(const Call& call, int timer_id, GuestPtr<itimerspec> setting);
SysResult sys_timer_getoverrun(const Call& call, int timer_id);
SysResult sys_timer_delete(const Call& call, int timer_id);
SysResult sys_timerfd_create(const Call& call, ClockId id, Flags<timerfd_create_flags> flags);
SysResult sys_timerfd_settime(const Call& call, Fd fd, Flags<timerfd_set_flags> flags,
                              GuestPtr<const itimerspec> setting, GuestPtr<itimerspec> old_setting);
SysResult sys_timerfd_gettime(const Call& call, Fd fd, GuestPtr<itimerspec> setting);

}  // namespace piccolo::posix
