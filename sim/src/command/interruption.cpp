#include "command/interruption.hpp"

#include <unistd.h>

#include <ctime>

#include "piccolo/os/host_thread_storage.hpp"

namespace piccolo::sim {
namespace {

std::atomic<bool> interrupted{false};
static_assert(std::atomic<bool>::is_always_lock_free, "signal handlers must not use locks");

std::atomic<std::int64_t> interrupted_at{0};  // on the monotonic clock, in nanoseconds; 0: never
std::atomic<int> interrupted_by{0};
std::atomic<unsigned> seconds_to_end{0};  // after the first signal; 0: no limit

void end_by_signal(int number) {
  static_cast<void>(std::signal(number, SIG_DFL));
  static_cast<void>(kill(getpid(), number));
}

std::int64_t now() noexcept {
  timespec time{};
  static_cast<void>(clock_gettime(CLOCK_MONOTONIC, &time));
  return std::int64_t{time.tv_sec} * 1'000'000'000 + time.tv_nsec;
}

// `timeout` sends the signal to the process and then to its group, so signals within one second
// count as a single request.
PICCOLO_SIGNAL_SAFE void note_signal(int number) {
  const os::HostThreadStorage storage;
  constexpr std::int64_t second = 1'000'000'000;
  std::int64_t first = 0;
  if (number == SIGALRM) {
    end_by_signal(interrupted ? interrupted_by.load() : number);
  } else if (interrupted_at.compare_exchange_strong(first, now())) {
    interrupted_by = number;
    interrupted = true;
    if (seconds_to_end > 0) alarm(seconds_to_end);
  } else if (now() - first > second) {
    end_by_signal(number);
  }
}

}  // namespace

Interruption::Interruption(bool has_deadline) {
  seconds_to_end = has_deadline ? 3 : 0;
  interrupted = false;
  interrupted_at = 0;
  for (std::size_t at = 0; at < signals.size(); ++at) {
    struct sigaction action{};
    action.sa_handler = signals[at] == SIGPIPE ? SIG_IGN : &note_signal;
    action.sa_flags = SA_RESTART | SA_ONSTACK;
    static_cast<void>(sigaction(signals[at], &action, &before_[at]));
    // A program started by `nohup` must continue when the terminal is closed.
    const bool stays = (signals[at] == SIGHUP && before_[at].sa_handler == SIG_IGN) ||
                       (signals[at] == SIGALRM && !has_deadline);
    if (stays) static_cast<void>(sigaction(signals[at], &before_[at], nullptr));
  }
}

Interruption::~Interruption() {
  if (seconds_to_end.exchange(0) > 0) alarm(0);
  for (std::size_t at = 0; at < signals.size(); ++at) {
    static_cast<void>(sigaction(signals[at], &before_[at], nullptr));
  }
}

int Interruption::take_signal() noexcept { return interrupted_by.exchange(0); }

const std::atomic<bool>& Interruption::flag() const noexcept { return interrupted; }

}  // namespace piccolo::sim
