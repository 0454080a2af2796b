#pragma once

// Reports the signals that end a program to a loop. The destructor restores the previous signal
// handling.

#include <array>
#include <csignal>
#include <functional>

#include "boost_asio.hpp"

namespace piccolo::real {

class SignalWatch {
 public:
  static constexpr std::array numbers{SIGINT, SIGTERM, SIGHUP};
  static sigset_t set() noexcept;

  // Calls `on_signal` on the loop's thread, while it runs, once for each signal from now on.
  // Unblocks the signals on this thread, so those that were blocked until now are reported, too. If
  // SIGHUP is ignored, it stays ignored, as nohup(1) requires.
  SignalWatch(boost::asio::io_context& io, std::function<void(int number)> on_signal);
  // Call it on the same thread.
  ~SignalWatch();
  SignalWatch(const SignalWatch&) = delete;
  SignalWatch& operator=(const SignalWatch&) = delete;

  // A signal has one handler in a process, and the program's own Asio installs its own for a
  // `signal_set`, and removes it afterwards. If that has happened since the last call, this takes
  // the signal back. Both then get it, like two sets of one Asio.
  void share_with_program() noexcept;
  // From now on, SIGHUP is reported even if it was ignored.
  void report_ignored_hangups();

 private:
  using SignalSet = boost::asio::basic_signal_set<boost::asio::io_context::executor_type>;

  void wait();

  std::array<struct sigaction, numbers.size()> before_{};
  sigset_t mask_before_{};
  bool reports_ignored_hangups_ = false;
  SignalSet signals_;
  std::function<void(int)> on_signal_;
};

}  // namespace piccolo::real
