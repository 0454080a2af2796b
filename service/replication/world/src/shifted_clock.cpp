// These definitions replace the C library's in the whole program. Outside of a `ShiftedClock`, they
// return what the C library returns.

#include "shifted_clock.hpp"

#include <dlfcn.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include <ctime>

namespace piccolo::replication::detail {
namespace {

// It changes the year, the month, the weekday, the hour, the minute and the second.
constexpr std::time_t clock_shift = ((400L * 24 + 13) * 60 + 31) * 60 + 29;
constinit thread_local bool is_clock_shifted = false;

int read_clock(clockid_t clock, timespec* time) noexcept {
  using Function = int (*)(clockid_t, timespec*);
  // It is null in a statically linked program.
  static const auto original = reinterpret_cast<Function>(::dlsym(RTLD_NEXT, "clock_gettime"));
  const int result = original != nullptr
                         ? original(clock, time)
                         : static_cast<int>(::syscall(SYS_clock_gettime, clock, time));
  if (result == 0 && is_clock_shifted) time->tv_sec += clock_shift;
  return result;
}

}  // namespace

ShiftedClock::ShiftedClock() noexcept { is_clock_shifted = true; }
ShiftedClock::~ShiftedClock() { is_clock_shifted = false; }

}  // namespace piccolo::replication::detail

extern "C" {

int clock_gettime(clockid_t clock, timespec* time) noexcept {
  return piccolo::replication::detail::read_clock(clock, time);
}

int gettimeofday(timeval* time, void* zone) noexcept {
  timespec now{};
  if (zone != nullptr) *static_cast<struct timezone*>(zone) = {};
  const int result = piccolo::replication::detail::read_clock(CLOCK_REALTIME, &now);
  *time = {now.tv_sec, now.tv_nsec / 1000};
  return result;
}

std::time_t time(std::time_t* copy) noexcept {
  timespec now{};
  piccolo::replication::detail::read_clock(CLOCK_REALTIME, &now);
  if (copy != nullptr) *copy = now.tv_sec;
  return now.tv_sec;
}
}
