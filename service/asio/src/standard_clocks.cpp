// In a simulated program, the standard clocks give the time of its `Env`.

#include <sys/time.h>

#include <chrono>
#include <ctime>

#include "piccolo/asio/detail/loop.hpp"
#include "piccolo/core/detail/node_clock.hpp"

namespace {

std::chrono::nanoseconds read_clock(clockid_t which) noexcept {
  if (const piccolo::Clock* const clock = piccolo::detail::NodeClock::current()) {
    return which == CLOCK_MONOTONIC ? clock->now().time_since_epoch()
                                    : clock->wall_now().time_since_epoch();
  }
  timespec now{};
  clock_gettime(which, &now);
  return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
}

}  // namespace

// Each loop calls this, which also makes the linker take this file.
const piccolo::Clock* piccolo::bridge::detail::Loop::clock_of_simulation() noexcept {
  return piccolo::detail::NodeClock::current();
}

// They are weak, so that a program with clocks of its own still links.
[[gnu::weak]] auto std::chrono::steady_clock::now() noexcept -> time_point {
  return time_point(read_clock(CLOCK_MONOTONIC));
}

[[gnu::weak]] auto std::chrono::system_clock::now() noexcept -> time_point {
  return time_point(duration_cast<duration>(read_clock(CLOCK_REALTIME)));
}

// Shared libraries do not see these: OpenSSL would reject certificates with real dates.
asm(".hidden time\n.hidden gettimeofday");

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): glibc's are reserved
extern "C" [[gnu::weak, gnu::used]] time_t time(time_t* copy) noexcept {
  const time_t now = read_clock(CLOCK_REALTIME) / std::chrono::seconds(1);
  if (copy != nullptr) *copy = now;
  return now;
}

extern "C" [[gnu::weak, gnu::used]] int gettimeofday(timeval* now, void* zone) noexcept {
  using namespace std::chrono_literals;
  const std::chrono::nanoseconds since_epoch = read_clock(CLOCK_REALTIME);
  *now = {since_epoch / 1s, since_epoch % 1s / 1us};
  if (zone != nullptr) *static_cast<struct timezone*>(zone) = {};
  return 0;
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
