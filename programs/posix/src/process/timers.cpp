#include "process/timers.hpp"

#include <sys/time.h>

#include <algorithm>
#include <chrono>
#include <climits>
#include <utility>

#include "process/identity.hpp"

namespace piccolo::posix {
namespace {

constexpr std::array interval_timer_signals{SIGALRM, SIGVTALRM, SIGPROF};

siginfo_t signal_of_kernel(int signal) noexcept {
  siginfo_t info{};
  info.si_signo = signal;
  info.si_code = SI_KERNEL;
  return info;
}

}  // namespace

rusage to_rusage(const CpuTime& used) noexcept {
  rusage usage{};
  usage.ru_utime = to_timeval(used.user);
  usage.ru_stime = to_timeval(used.system);
  if (used.total().count() > 0) usage.ru_maxrss = hardware::resident_bytes / 1024;
  return usage;
}

ProcessTimer::ProcessTimer(const Clocks& clocks, TimerClock on_clock, const siginfo_t& info,
                           int thread, const SendTimerSignal& send) noexcept
    : IntervalTimer(clocks), clock_(on_clock), info_(info), thread_(thread), send_(send) {}

void ProcessTimer::set(const TimerSetting& setting, bool is_absolute) {
  const TimerSetting wanted = setting.value.count() == 0 ? TimerSetting{} : setting;
  overruns_ = 0;
  if (clock_.is_cpu()) {
    cpu_ = wanted;
    cpu_expirations_ = 0;
    return;
  }
  IntervalTimer::set(wanted, clock_.base(), is_absolute);
}

TimerSetting ProcessTimer::get() const noexcept {
  return clock_.is_cpu() ? cpu_ : IntervalTimer::get();
}

void ProcessTimer::expired() noexcept {
  if (info_.si_signo == 0 || is_pending_) return;
  is_pending_ = true;
  if (send_(info_, thread_)) return;
  // Nobody will take the signal. As on Linux, a short period must not keep the machine busy.
  is_pending_ = false;
  cpu_expirations_ = 0;
  take_expirations(IntervalTimer::get().interval < jiffy ? jiffy : Duration(0));
}

void ProcessTimer::count(int thread, const CpuTime& used) {
  if (cpu_.value.count() == 0 || (clock_.thread != 0 && clock_.thread != thread)) return;
  cpu_.value -= clock_.kind == TimerClock::Kind::cpu ? used.total() : used.user;
  if (cpu_.value.count() > 0) return;
  const std::int64_t periods = cpu_.interval.count() == 0 ? 1 : -cpu_.value / cpu_.interval + 1;
  cpu_.value = std::max(cpu_.value + periods * cpu_.interval, Duration(0));
  cpu_expirations_ += static_cast<std::uint64_t>(periods);
  expired();
}

void ProcessTimer::signal_taken() {
  if (!std::exchange(is_pending_, false)) return;
  const std::uint64_t expirations = std::exchange(cpu_expirations_, 0) + take_expirations();
  overruns_ = static_cast<int>(std::clamp<std::uint64_t>(expirations, 1, INT_MAX + 1ULL) - 1);
}

Timers::Timers(const Clocks& clocks, SendTimerSignal send)
    : clocks_(clocks), send_(std::move(send)) {}

void Timers::limit_cpu(const rlimit& seconds) noexcept {
  cpu_limit_ = seconds;
  watches_cpu_ = watches_cpu_ || seconds.rlim_cur != RLIM_INFINITY;
}

ProcessTimer& Timers::interval_timer(int which) {
  using Kind = TimerClock::Kind;
  constexpr std::array kinds{Kind::monotonic, Kind::user_cpu, Kind::cpu};
  const auto index = static_cast<std::size_t>(which);
  std::unique_ptr<ProcessTimer>& timer = interval_timers_.at(index);
  if (timer == nullptr) {
    timer =
        std::make_unique<ProcessTimer>(clocks_, TimerClock{kinds[index], 0},
                                       signal_of_kernel(interval_timer_signals[index]), 0, send_);
    watches_cpu_ = watches_cpu_ || timer->clock().is_cpu();
  }
  return *timer;
}

int Timers::create(TimerClock clock, siginfo_t info, int thread, bool value_is_id) {
  const auto advance = [this] {
    return std::exchange(next_id_, next_id_ < INT_MAX ? next_id_ + 1 : 0);
  };
  int id = advance();
  while (created_.contains(id)) id = advance();
  info.si_code = SI_TIMER;
  info.si_timerid = id;
  if (value_is_id) info.si_value.sival_int = id;
  created_.try_emplace(id, clocks_, clock, info, thread, send_);
  watches_cpu_ = watches_cpu_ || clock.is_cpu();
  return id;
}

ProcessTimer* Timers::find(int id) noexcept {
  const auto found = created_.find(id);
  return found == created_.end() ? nullptr : &found->second;
}

bool Timers::can_wake() const noexcept {
  const auto sends = [](const ProcessTimer& timer) {
    return timer.is_set() && timer.info_.si_signo != 0;
  };
  const std::unique_ptr<ProcessTimer>& alarm = interval_timers_[ITIMER_REAL];
  return (alarm != nullptr && sends(*alarm)) ||
         std::ranges::any_of(created_, [&sends](const auto& each) { return sends(each.second); });
}

void Timers::signal_taken(siginfo_t& info) {
  // The signal of an interval timer may have been merged with one from another sender.
  for (const std::unique_ptr<ProcessTimer>& each : interval_timers_) {
    if (each != nullptr && each->info_.si_signo == info.si_signo) each->signal_taken();
  }
  if (info.si_code != SI_TIMER) return;
  if (ProcessTimer* const timer = find(info.si_timerid)) {
    timer->signal_taken();
    info.si_overrun = timer->overruns();
  }
}

void Timers::count(int thread, const CpuTime& used) {
  for (const std::unique_ptr<ProcessTimer>& each : interval_timers_) {
    if (each != nullptr) each->count(thread, used);
  }
  for (auto& [id, timer] : created_) timer.count(thread, used);
  const auto seconds =
      static_cast<rlim_t>(std::chrono::floor<std::chrono::seconds>(used_.total()).count());
  if (seconds >= cpu_limit_.rlim_max) {
    send_(signal_of_kernel(SIGKILL), 0);
  } else if (seconds >= cpu_limit_.rlim_cur) {
    cpu_limit_.rlim_cur = seconds + 1;
    send_(signal_of_kernel(SIGXCPU), 0);
  }
}

}  // namespace piccolo::posix
