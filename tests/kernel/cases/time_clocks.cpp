// Reading clocks and processor time, and sleeping.

#include <alloca.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/times.h>
#include <sys/timex.h>
#include <sys/wait.h>

#include <array>
#include <csignal>
#include <cstdint>
#include <ctime>
#include <utility>

#include "case.hpp"

namespace {

constexpr long millisecond = 1'000'000;

long nanoseconds_on(clockid_t clock) {
  timespec time{};
  clock_gettime(clock, &time);
  return time.tv_sec * 1000 * millisecond + time.tv_nsec;
}

void use_processor(long nanoseconds) {
  const long end = nanoseconds_on(CLOCK_THREAD_CPUTIME_ID) + nanoseconds;
  while (nanoseconds_on(CLOCK_THREAD_CPUTIME_ID) < end) continue;
}

// Periodic, so that one of the signals arrives during the sleep.
void interrupt_sleeps() {
  struct sigaction action{};
  action.sa_handler = [](int) {};
  action.sa_flags = SA_RESTART;
  sigaction(SIGALRM, &action, nullptr);
  const itimerval often{{0, 5000}, {0, 5000}};
  setitimer(ITIMER_REAL, &often, nullptr);
}

}  // namespace

// The simulator writes such results itself, without a system call.
CASE(clock_reading_into_read_only_stack) {
  constexpr std::size_t page = 4096;
  auto* const bytes = static_cast<char*>(alloca(2 * page));
  char* const locked = bytes + (page - reinterpret_cast<std::uintptr_t>(bytes) % page) % page;
  // So that the stack pointer is just below that page.
  const auto call_below = [locked](long number, long first, void* second) {
    asm volatile("mov %%rsp, %%rbx\n\tlea -64(%3), %%rsp\n\tsyscall\n\tmov %%rbx, %%rsp"
                 : "+a"(number)
                 : "D"(first), "S"(second), "d"(locked)
                 : "rbx", "rcx", "r11", "memory");
    return number;
  };
  mprotect(locked, page, PROT_READ);
  const std::array results{call_below(SYS_clock_gettime, CLOCK_MONOTONIC, locked),
                           call_below(SYS_gettimeofday, reinterpret_cast<long>(locked), nullptr)};
  mprotect(locked, page, PROT_READ | PROT_WRITE);
  for (const long result : results) SHOW(result == -EFAULT);
  SHOW(call_below(SYS_clock_gettime, CLOCK_MONOTONIC, locked));
}

CASE(rdtsc_changes_only_its_registers) {
  std::uint64_t last = 0;
  int mistakes = 0;
  for (int i = 0; i < 10'000; ++i) {  // the simulated thread yields in between
    std::uint64_t low = UINT64_MAX;
    std::uint64_t high = UINT64_MAX;
    std::uint64_t kept = 42;
    bool has_carry = false;
    asm volatile("stc\n\trdtsc\n\tmov %%rax, %%rax\n\tsetc %3"
                 : "+a"(low), "+d"(high), "+c"(kept), "=r"(has_carry)
                 :
                 : "cc");
    const std::uint64_t now = high << 32U | low;
    if (!has_carry || kept != 42 || (low | high) >> 32U != 0 || std::exchange(last, now) > now)
      ++mistakes;
  }
  SHOW(mistakes);
}

CASE(clock_ids) {
  for (const clockid_t clock : {0, 1, 2, 3, 4, 5, 6, 7, 10, 11, 12, 99, -1}) {
    timespec time{};
    SHOW(clock);
    SHOW(syscall(SYS_clock_gettime, clock, &time));
    SHOW(syscall(SYS_clock_getres, clock, &time));
    if (clock != 10 && clock >= 0 && clock < 12) SHOW(time.tv_nsec >= millisecond);
    const timespec no_time{};
    SHOW(syscall(SYS_clock_nanosleep, clock, 0, &no_time, nullptr) == 0);
  }
  SHOW(syscall(SYS_clock_getres, CLOCK_MONOTONIC, nullptr));
  SHOW(syscall(SYS_clock_gettime, CLOCK_MONOTONIC, nullptr));
}

CASE(clocks_agree) {
  const long coarse = nanoseconds_on(CLOCK_MONOTONIC_COARSE);
  SHOW(coarse <= nanoseconds_on(CLOCK_MONOTONIC));
  time_t seconds = 0;
  const long result = syscall(SYS_time, &seconds);
  SHOW(result == seconds);
  timeval now{};
  SHOW(syscall(SYS_gettimeofday, &now, nullptr));
  SHOW(now.tv_sec >= seconds);
  SHOW(now.tv_sec <= nanoseconds_on(CLOCK_REALTIME) / (1000 * millisecond));
  SHOW(syscall(SYS_gettimeofday, nullptr, nullptr));
  SHOW(syscall(SYS_gettimeofday, 8, nullptr));
  SHOW(syscall(SYS_time, 8));
  timex state{};
  SHOW(syscall(SYS_adjtimex, &state) >= 0);
  SHOW(state.time.tv_sec >= seconds);
  SHOW(syscall(SYS_clock_adjtime, CLOCK_MONOTONIC, &state));
}

CASE(pairs_of_readings_differ) {
  for (const long unit : {1L, 1000L, millisecond}) {
    int pairs = 0;
    for (; pairs < 10'000'000; ++pairs) {
      const long first = nanoseconds_on(CLOCK_MONOTONIC) / unit;
      if (nanoseconds_on(CLOCK_MONOTONIC) / unit != first) break;
    }
    SHOW(pairs < 10'000'000);
  }
}

CASE(sleeps_never_end_early) {
  for (const long time : {1L, 700L, millisecond}) {
    for (int i = 0; i < 100; ++i) nanoseconds_on(CLOCK_MONOTONIC);
    const long start = nanoseconds_on(CLOCK_MONOTONIC);
    const timespec wanted{0, time};
    timespec remaining{7, 7};
    SHOW(syscall(SYS_nanosleep, &wanted, &remaining));
    SHOW(nanoseconds_on(CLOCK_MONOTONIC) - start >= time);
    SHOW(remaining.tv_sec);
  }
  for (const clockid_t clock : {CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_BOOTTIME, CLOCK_TAI}) {
    const long end = nanoseconds_on(clock) + millisecond;
    const timespec at{end / (1000 * millisecond), end % (1000 * millisecond)};
    SHOW(clock_nanosleep(clock, TIMER_ABSTIME, &at, nullptr));
    SHOW(nanoseconds_on(clock) >= end);
  }
}

CASE(invalid_sleeps) {
  for (const timespec time : {timespec{-1, 0}, timespec{0, -1}, timespec{0, 1000 * millisecond}})
    SHOW(syscall(SYS_nanosleep, &time, nullptr));
  SHOW(syscall(SYS_nanosleep, nullptr, nullptr));
  const timespec no_time{};
  SHOW(syscall(SYS_clock_nanosleep, CLOCK_MONOTONIC_RAW, 0, &no_time, nullptr));
  SHOW(syscall(SYS_clock_nanosleep, CLOCK_THREAD_CPUTIME_ID, 0, &no_time, nullptr));
}

CASE(interrupted_sleeps) {
  interrupt_sleeps();
  const timespec long_time{1000, 0};
  timespec remaining{};
  SHOW(syscall(SYS_nanosleep, &long_time, &remaining));
  SHOW(remaining.tv_sec > 900 && remaining.tv_sec <= 1000);
  SHOW(syscall(SYS_nanosleep, &long_time, 8));
  remaining = {7, 7};
  const timespec never{INT64_MAX, 0};
  SHOW(syscall(SYS_clock_nanosleep, CLOCK_REALTIME, TIMER_ABSTIME, &never, &remaining));
  SHOW(remaining.tv_sec);
  SHOW(syscall(SYS_clock_nanosleep, CLOCK_PROCESS_CPUTIME_ID, 0, &long_time, &remaining));
  SHOW(remaining.tv_sec > 900);
}

CASE(processor_time_rests_during_sleep) {
  const long before = nanoseconds_on(CLOCK_PROCESS_CPUTIME_ID);
  usleep(100'000);
  const long used = nanoseconds_on(CLOCK_PROCESS_CPUTIME_ID) - before;
  SHOW(used > 0);
  SHOW(used < 50 * millisecond);
}

CASE(processor_time_of_threads) {
  clockid_t own{};
  SHOW(pthread_getcpuclockid(pthread_self(), &own));
  const long before = nanoseconds_on(own);
  pthread_t thread{};
  const auto work = [](void*) -> void* {
    use_processor(40 * millisecond);
    return nullptr;
  };
  pthread_create(&thread, nullptr, work, nullptr);
  const timespec part{0, 10 * millisecond};
  SHOW(clock_nanosleep(CLOCK_PROCESS_CPUTIME_ID, TIMER_ABSTIME, &part, nullptr));
  pthread_join(thread, nullptr);
  SHOW(nanoseconds_on(own) - before < 30 * millisecond);
  clockid_t whole{};
  SHOW(clock_getcpuclockid(getpid(), &whole));
  SHOW(nanoseconds_on(whole) >= 40 * millisecond);
  SHOW(kernel_test::error_name(clock_getcpuclockid(0x3fffff, &whole)));
}

CASE(processor_time_of_children) {
  const auto microseconds = [](int who) {
    rusage used{};
    SHOW(getrusage(who, &used));
    return (used.ru_utime.tv_sec + used.ru_stime.tv_sec) * 1'000'000 + used.ru_utime.tv_usec +
           used.ru_stime.tv_usec;
  };
  SHOW(microseconds(RUSAGE_CHILDREN));
  if (fork() == 0) {
    use_processor(40 * millisecond);
    _exit(0);
  }
  wait(nullptr);
  SHOW(microseconds(RUSAGE_CHILDREN) >= 39'000);
  const long of_thread = microseconds(RUSAGE_THREAD);
  SHOW(of_thread <= microseconds(RUSAGE_SELF) + 10'000);
  SHOW(syscall(SYS_getrusage, 5, nullptr));
  tms ticks{};
  const clock_t start = times(&ticks);
  SHOW(ticks.tms_cutime + ticks.tms_cstime >= 2);
  usleep(30'000);
  SHOW(times(nullptr) > start);
  SHOW(syscall(SYS_times, 8));
}
