// In a simulated program, the standard clocks give the time of its `Env`.

#include <sys/time.h>

#include <chrono>
#include <ctime>

#include "piccolo/asio/detail/loop.hpp"
#include "piccolo/core/detail/node_clock.hpp"

namespace {

std::chrono::nanoseconds read_real_clock(clockid_t which) noexcept {
  timespec now{};
  clock_gettime(which, &now);
  return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
}

// Virtual time stands still while a program runs. If it waits for real, in an ordinary `io_context`
// or in a loop on the clock, the real time is added until it returns to the simulator.
std::chrono::nanoseconds real_wait(piccolo::detail::NodeClock& node) noexcept {
  using piccolo::bridge::detail::is_in_real_context;
  constexpr std::uint64_t reads_max = 1'000'000;
  if (node.waits_since) return read_real_clock(CLOCK_MONOTONIC) - *node.waits_since;
  if (++node.reads > reads_max || (is_in_real_context != nullptr && is_in_real_context()))
    node.waits_since = read_real_clock(CLOCK_MONOTONIC);
  return {};
}

std::chrono::nanoseconds read_clock(clockid_t which) noexcept {
  piccolo::detail::NodeClock* const node = piccolo::detail::NodeClock::innermost();
  if (node == nullptr || node->clock == nullptr) return read_real_clock(which);
  return real_wait(*node) + (which == CLOCK_MONOTONIC ? node->clock->now().time_since_epoch()
                                                      : node->clock->wall_now().time_since_epoch());
}

}  // namespace

bool (*piccolo::bridge::detail::is_in_real_context)() noexcept = nullptr;

// They are weak, so that a program with clocks of its own still links.
[[gnu::weak]] auto std::chrono::steady_clock::now() noexcept -> time_point {
  return time_point(read_clock(CLOCK_MONOTONIC));
}

[[gnu::weak]] auto std::chrono::system_clock::now() noexcept -> time_point {
  return time_point(duration_cast<duration>(read_clock(CLOCK_REALTIME)));
}

// Shared libraries do not see these: OpenSSL would reject certificates with real dates.
asm(".hidden time\n.hidden gettimeofday");

// clang links a sanitizer first, whose weak functions would win.
#define PICCOLO_C_CLOCK [[gnu::weak, gnu::used]]
#ifdef __has_feature
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#undef PICCOLO_C_CLOCK
#define PICCOLO_C_CLOCK [[gnu::used]]
#endif
#endif

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): glibc's are reserved
extern "C" PICCOLO_C_CLOCK time_t time(time_t* copy) noexcept {
  const time_t now = read_clock(CLOCK_REALTIME) / std::chrono::seconds(1);
  if (copy != nullptr) *copy = now;
  return now;
}

extern "C" PICCOLO_C_CLOCK int gettimeofday(timeval* now, void* zone) noexcept {
  using namespace std::chrono_literals;
  const std::chrono::nanoseconds since_epoch = read_clock(CLOCK_REALTIME);
  *now = {since_epoch / 1s, since_epoch % 1s / 1us};
  if (zone != nullptr) *static_cast<struct timezone*>(zone) = {};
  return 0;
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
