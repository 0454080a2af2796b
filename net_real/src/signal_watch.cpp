#include "signal_watch.hpp"

#include <atomic>
#include <utility>

#include "forced_exit.hpp"

namespace piccolo::real {

// The handler of the program's own Asio, whose name depends on the version. Null if there is none.
[[gnu::weak]] void older_asio_handler(int number) __asm__("boost_asio_signal_handler");
[[gnu::weak]] void newer_asio_handler(int number) __asm__("asio_signal_handler");

namespace {

using SignalHandler = void (*)(int);

std::atomic<SignalHandler> own_handler = nullptr;  // of Piccolo's Asio
std::array<std::atomic<SignalHandler>, NSIG> program_handlers{};

void handle_signal(int number) {
  ForcedExit::count_signal(number);
  own_handler.load()(number);
  if (const SignalHandler shared = program_handlers[static_cast<std::size_t>(number)])
    shared(number);
}

bool is_of_programs_asio(SignalHandler handler) noexcept {
  return handler != nullptr && (handler == &older_asio_handler || handler == &newer_asio_handler);
}

struct sigaction action_of(int number) noexcept {
  struct sigaction action{};
  static_cast<void>(::sigaction(number, nullptr, &action));
  return action;
}

// Gives the signal to Piccolo's Asio, and also to the program's if `replaced` has its handler.
void take_signal(int number, struct sigaction replaced) noexcept {
  if (replaced.sa_handler == &handle_signal) return;  // of another world
  const bool is_shared = is_of_programs_asio(replaced.sa_handler);
  program_handlers[static_cast<std::size_t>(number)] = is_shared ? replaced.sa_handler : nullptr;
  if (!is_shared) replaced.sa_flags = 0;
  replaced.sa_handler = &handle_signal;
  static_cast<void>(::sigfillset(&replaced.sa_mask));
  static_cast<void>(::sigaction(number, &replaced, nullptr));
}

}  // namespace

sigset_t SignalWatch::set() noexcept {
  sigset_t ours;
  static_cast<void>(::sigemptyset(&ours));
  for (const int number : numbers) static_cast<void>(::sigaddset(&ours, number));
  return ours;
}

SignalWatch::SignalWatch(boost::asio::io_context& io, std::function<void(int)> on_signal)
    : signals_(io.get_executor()), on_signal_(std::move(on_signal)) {
  ForcedExit::forget_signals();
  ForcedExit::count_hangups(true);
  for (std::size_t index = 0; index < numbers.size(); ++index) {
    const int number = numbers[index];
    before_[index] = action_of(number);
    if (number == SIGHUP && before_[index].sa_handler == SIG_IGN) continue;
    signals_.add(number);
    if (own_handler == nullptr) own_handler = action_of(number).sa_handler;
    take_signal(number, before_[index]);
  }
  wait();
  const sigset_t ours = set();
  static_cast<void>(::pthread_sigmask(SIG_UNBLOCK, &ours, &mask_before_));
}

// Asio restores the default action, which would kill the process if another signal arrives while it
// shuts down. So the signals are blocked until the previous actions are restored.
SignalWatch::~SignalWatch() {
  const sigset_t ours = set();
  static_cast<void>(::pthread_sigmask(SIG_BLOCK, &ours, nullptr));
  share_with_program();  // for the actions to restore
  boost::system::error_code error;
  [[maybe_unused]] const auto same = signals_.clear(error);
  for (std::size_t index = 0; index < numbers.size(); ++index) {
    static_cast<void>(::sigaction(numbers[index], &before_[index], nullptr));
  }
  static_cast<void>(::pthread_sigmask(SIG_SETMASK, &mask_before_, nullptr));
}

void SignalWatch::share_with_program() noexcept {
  if (&older_asio_handler == nullptr && &newer_asio_handler == nullptr) return;
  for (std::size_t index = 0; index < numbers.size(); ++index) {
    if (numbers[index] == SIGHUP && before_[index].sa_handler == SIG_IGN &&
        !reports_ignored_hangups_)
      continue;
    const struct sigaction now = action_of(numbers[index]);
    const bool has_set = is_of_programs_asio(now.sa_handler);
    if (!has_set && now.sa_handler != SIG_DFL) continue;
    if (has_set || is_of_programs_asio(before_[index].sa_handler)) before_[index] = now;
    take_signal(numbers[index], now);
  }
}

void SignalWatch::report_ignored_hangups() {
  const struct sigaction now = action_of(SIGHUP);
  if (now.sa_handler != SIG_IGN) return;
  reports_ignored_hangups_ = true;
  signals_.add(SIGHUP);
  take_signal(SIGHUP, now);
}

void SignalWatch::wait() {
  signals_.async_wait([this](const boost::system::error_code& error, int number) {
    if (error) return;
    wait();
    on_signal_(number);
  });
}

}  // namespace piccolo::real
