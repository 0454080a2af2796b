// setitimer(2), timer_create(2) and timerfd_create(2).

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <memory>
#include <optional>

#include "calls/call.hpp"
#include "calls/time/kernel_clock.hpp"
#include "calls/time/time.hpp"
#include "files/times.hpp"
#include "time/timer_descriptor.hpp"

namespace piccolo::posix {
namespace {

itimerspec to_itimerspec(const TimerSetting& setting) noexcept {
  return {to_timespec(setting.interval), to_timespec(setting.value)};
}

// A timer that is set never shows 0.
itimerval to_itimerval(const TimerSetting& setting) noexcept {
  constexpr Duration least = std::chrono::microseconds(1);
  const Duration value =
      setting.value.count() == 0 ? setting.value : std::max(setting.value, least);
  return {to_timeval(setting.interval), to_timeval(value)};
}

OrErrno<TimerSetting> read_setting(const Call& call, GuestPtr<const itimerspec> from) {
  const auto given = call.read(from);
  if (!given) return std::unexpected(-EFAULT);
  const auto value = to_duration(given->it_value);
  const auto interval = to_duration(given->it_interval);
  if (!value || !interval) return std::unexpected(-EINVAL);
  return TimerSetting{*value, *interval};
}

OrErrno<TimerSetting> read_setting(const Call& call, GuestPtr<const itimerval> from) {
  if (!from) return TimerSetting{};  // Linux tolerates it
  const auto given = call.read(from);
  if (!given) return std::unexpected(-EFAULT);
  const auto from_timeval = [](const timeval& time) -> std::optional<Duration> {
    if (time.tv_usec < 0 || time.tv_usec >= 1'000'000) return std::nullopt;
    return to_duration({time.tv_sec, time.tv_usec * 1000});
  };
  const auto value = from_timeval(given->it_value);
  const auto interval = from_timeval(given->it_interval);
  if (!value || !interval) return std::unexpected(-EINVAL);
  return TimerSetting{*value, *interval};
}

// The thread that gets the signal; 0 for the process.
OrErrno<int> receiver_of(const Process& process, const sigevent& event) {
  const std::unexpected<std::int64_t> invalid(-EINVAL);
  if (event.sigev_notify == SIGEV_NONE) return 0;
  if (event.sigev_signo <= 0 || event.sigev_signo >= NSIG) return invalid;
  if (event.sigev_notify == SIGEV_SIGNAL || event.sigev_notify == SIGEV_THREAD) return 0;
  if (event.sigev_notify != SIGEV_THREAD_ID) return invalid;
  const int thread = event._sigev_un._tid;
  if (std::ranges::find(process.threads(), thread, &Thread::id) == process.threads().end())
    return invalid;
  return thread;
}

// Processor time cannot step, so a time on such a clock is as good as the distance to it.
TimerSetting relative_to_processor_time(const Process& process, const TimerClock& clock,
                                        TimerSetting setting) noexcept {
  KernelClock source{clock};
  source.account = &process.timers.used();
  for (const Thread& each : process.threads()) {
    if (each.id == clock.thread) source.account = &each.cpu_time;
  }
  if (setting.value.count() != 0)
    setting.value = std::max(setting.value - source.processor_time(), Duration(1));
  return setting;
}

OrErrno<TimerDescriptor*> find_timer_descriptor(const Call& call, Fd fd) {
  File* const file = call.file(fd);
  if (file == nullptr || (file->flags & O_PATH) != 0) return std::unexpected(-EBADF);
  auto* const timer = dynamic_cast<TimerDescriptor*>(file);
  if (timer == nullptr) return std::unexpected(-EINVAL);
  return timer;
}

}  // namespace

SysResult sys_alarm(const Call& call, unsigned seconds) {
  ProcessTimer& timer = call.process.timers.interval_timer(ITIMER_REAL);
  const Duration left = timer.get().value;
  timer.set({*to_duration({seconds, 0}), Duration(0)}, false);
  if (left.count() == 0) return 0;
  const auto rounded =
      std::chrono::floor<std::chrono::seconds>(left + std::chrono::milliseconds(500));
  return std::max<SysResult>(rounded.count(), 1);
}

SysResult sys_getitimer(const Call& call, Symbol<interval_timer_names> which,
                        GuestPtr<itimerval> setting) {
  if (which.name().empty()) return -EINVAL;
  return call.write(setting, to_itimerval(call.process.timers.interval_timer(which.value).get()));
}

SysResult sys_setitimer(const Call& call, Symbol<interval_timer_names> which,
                        GuestPtr<const itimerval> setting, GuestPtr<itimerval> old_setting) {
  const auto wanted = read_setting(call, setting);
  if (!wanted) return wanted.error();
  if (which.name().empty()) return -EINVAL;
  ProcessTimer& timer = call.process.timers.interval_timer(which.value);
  const TimerSetting before = timer.get();
  timer.set(*wanted, false);
  return call.write_if_wanted(old_setting, to_itimerval(before));
}

SysResult sys_timer_create(const Call& call, ClockId id, GuestPtr<const sigevent> event,
                           GuestPtr<int> timer_id) {
  sigevent by_default{};
  by_default.sigev_signo = SIGALRM;
  const auto wanted = event ? call.read(event) : by_default;
  if (!wanted) return -EFAULT;
  const auto clock = find_clock(call, id.value);
  if (!clock) return -EINVAL;
  if (clock->use == KernelClock::Use::read_only) return -EOPNOTSUPP;
  Timers& timers = call.process.timers;
  if (timers.created() >= call.process.identity.limit(RLIMIT_SIGPENDING)) return -EAGAIN;
  const auto receiver = receiver_of(call.process, *wanted);
  if (!receiver) return receiver.error();
  if (clock->use == KernelClock::Use::alarm) return -EPERM;
  if (clock->owner != nullptr && clock->owner != &call.process)
    return call.refuse(EINVAL, "the CPU clock of another process");
  siginfo_t info{};
  info.si_signo = wanted->sigev_notify == SIGEV_NONE ? 0 : wanted->sigev_signo;
  info.si_value = wanted->sigev_value;
  const int created = timers.create(clock->measures, info, *receiver, !event);
  if (call.write(timer_id, created) == 0) return 0;
  timers.remove(created);
  return -EFAULT;
}

SysResult sys_timer_settime(const Call& call, int timer_id, Flags<timer_set_flags> flags,
                            GuestPtr<const itimerspec> setting, GuestPtr<itimerspec> old_setting) {
  if (!setting) return -EINVAL;
  auto wanted = read_setting(call, setting);
  if (!wanted) return wanted.error();
  ProcessTimer* const timer = call.process.timers.find(timer_id);
  if (timer == nullptr) return -EINVAL;
  if (flags.has(TIMER_ABSTIME) && timer->clock().is_cpu())
    wanted = relative_to_processor_time(call.process, timer->clock(), *wanted);
  const TimerSetting before = timer->get();
  timer->set(*wanted, flags.has(TIMER_ABSTIME));
  return call.write_if_wanted(old_setting, to_itimerspec(before));
}

SysResult sys_timer_gettime(const Call& call, int timer_id, GuestPtr<itimerspec> setting) {
  const ProcessTimer* const timer = call.process.timers.find(timer_id);
  return timer == nullptr ? -EINVAL : call.write(setting, to_itimerspec(timer->get()));
}

SysResult sys_timer_getoverrun(const Call& call, int timer_id) {
  const ProcessTimer* const timer = call.process.timers.find(timer_id);
  return timer == nullptr ? -EINVAL : timer->overruns();
}

SysResult sys_timer_delete(const Call& call, int timer_id) {
  return call.process.timers.remove(timer_id) ? 0 : -EINVAL;
}

SysResult sys_timerfd_create(const Call& call, ClockId id, Flags<timerfd_create_flags> flags) {
  if (flags.unknown() != 0) return -EINVAL;
  if (id.value == CLOCK_REALTIME_ALARM || id.value == CLOCK_BOOTTIME_ALARM) return -EPERM;
  if (id.value != CLOCK_REALTIME && id.value != CLOCK_MONOTONIC && id.value != CLOCK_BOOTTIME)
    return -EINVAL;
  const ClockBase base = find_clock(call, id.value)->base();
  return call.process.files.add(
      std::make_shared<TimerDescriptor>(call.process.clocks, base, flags.value & TFD_NONBLOCK),
      flags.has(TFD_CLOEXEC));
}

SysResult sys_timerfd_settime(const Call& call, Fd fd, Flags<timerfd_set_flags> flags,
                              GuestPtr<const itimerspec> setting,
                              GuestPtr<itimerspec> old_setting) {
  const auto wanted = read_setting(call, setting);
  if (!wanted) return wanted.error();
  if (flags.unknown() != 0) return -EINVAL;
  const auto timer = find_timer_descriptor(call, fd);
  if (!timer) return timer.error();
  const TimerSetting before = (*timer)->get();
  const SysResult started = (*timer)->start(*wanted, flags.value);
  return started < 0 ? started : call.write_if_wanted(old_setting, to_itimerspec(before));
}

SysResult sys_timerfd_gettime(const Call& call, Fd fd, GuestPtr<itimerspec> setting) {
  const auto timer = find_timer_descriptor(call, fd);
  return timer ? call.write(setting, to_itimerspec((*timer)->get())) : timer.error();
}

}  // namespace piccolo::posix
