#include "forced_exit.hpp"

#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <ctime>

namespace piccolo::real {
namespace {

constexpr int signal_exit_base = 128;
constexpr itimerspec time_to_end{.it_interval = {}, .it_value = {.tv_sec = 1, .tv_nsec = 0}};

// The timer sends the last signal once more.
enum class ExitTimer : std::uint8_t { none, changing, armed };
std::atomic<ExitTimer> exit_timer_state = ExitTimer::none;
std::atomic<timer_t> exit_timer{};
std::atomic<int> waiting_worlds = 0;
std::atomic<int> signals_seen = 0;  // without SIGHUP
std::atomic<int> hangups_seen = 0;
std::atomic<bool> hangups_count = true;
std::atomic<int> last_signal = 0;

bool claim_exit_timer(ExitTimer from) noexcept {
  return exit_timer_state.compare_exchange_strong(from, ExitTimer::changing);
}

void disarm_unless_waiting() noexcept {
  if (waiting_worlds > 0 || !claim_exit_timer(ExitTimer::armed)) return;
  static_cast<void>(::timer_delete(exit_timer));
  exit_timer_state = ExitTimer::none;
}

void arm_after_second_signal() noexcept {
  const int seen = signals_seen + (hangups_count ? hangups_seen.load() : 0);
  if (seen < 2 || waiting_worlds == 0 || !claim_exit_timer(ExitTimer::none)) return;
  sigevent event{};
  event.sigev_notify = SIGEV_SIGNAL;
  event.sigev_signo = last_signal;
  timer_t timer{};
  if (::timer_create(CLOCK_MONOTONIC, &event, &timer) != 0 ||
      ::timer_settime(timer, 0, &time_to_end, nullptr) != 0)
    ::_exit(signal_exit_base + last_signal);
  exit_timer = timer;
  exit_timer_state = ExitTimer::armed;
  disarm_unless_waiting();  // another thread may have stopped waiting meanwhile
}

bool has_exit_timer_expired() noexcept {
  itimerspec left{};
  return exit_timer_state == ExitTimer::armed && ::timer_gettime(exit_timer, &left) == 0 &&
         left.it_value.tv_sec == 0 && left.it_value.tv_nsec == 0;
}

}  // namespace

ForcedExit::ForcedExit() noexcept {
  ++waiting_worlds;
  arm_after_second_signal();
}

ForcedExit::~ForcedExit() {
  --waiting_worlds;
  disarm_unless_waiting();
}

void ForcedExit::count_signal(int number) noexcept {
  if (number == SIGHUP && !hangups_count) return;
  const int interrupted_errno = errno;
  if (has_exit_timer_expired()) ::_exit(signal_exit_base + number);
  last_signal = number;
  ++(number == SIGHUP ? hangups_seen : signals_seen);
  arm_after_second_signal();
  errno = interrupted_errno;
}

void ForcedExit::forget_signals() noexcept { signals_seen = hangups_seen = 0; }

void ForcedExit::count_hangups(bool counts) noexcept { hangups_count = counts; }

}  // namespace piccolo::real
