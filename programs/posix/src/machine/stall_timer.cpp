#include "machine/stall_timer.hpp"

#include <pthread.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <ctime>

#include "machine/guard.hpp"

namespace piccolo::posix {
namespace {

// A forked process has no timers.
void forget_stall_timer() {
  running_cpu().has_timer = false;
  running_cpu().timer = -1;
}

struct StallTimerOfThread {
  StallTimerOfThread() = default;
  StallTimerOfThread(const StallTimerOfThread&) = delete;
  StallTimerOfThread& operator=(const StallTimerOfThread&) = delete;
  ~StallTimerOfThread() { stop_stall_timer(running_cpu()); }
};

}  // namespace

void start_stall_timer() noexcept {
  [[maybe_unused]] static const int registered =
      ::pthread_atfork(nullptr, nullptr, &forget_stall_timer);
  thread_local const StallTimerOfThread ends_with_thread;
  RunningCpu& cpu = running_cpu();
  cpu.has_timer = true;
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = stall_signal;
  event._sigev_un._tid = ::gettid();
  if (::syscall(SYS_timer_create, CLOCK_THREAD_CPUTIME_ID, &event, &cpu.timer) != 0) return;
  constexpr timespec period{0, 4'000'000};
  constexpr itimerspec setting{period, period};
  ::syscall(SYS_timer_settime, cpu.timer, 0, &setting, nullptr);
}

void stop_stall_timer(RunningCpu& cpu) noexcept {
  long number = SYS_timer_delete;
  if (cpu.timer >= 0) asm volatile("syscall" : "+a"(number) : "D"(cpu.timer) : "rcx", "r11");
  cpu.timer = -1;
  cpu.has_timer = false;
}

}  // namespace piccolo::posix
