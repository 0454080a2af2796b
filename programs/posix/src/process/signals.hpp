#pragma once

// signal(7): the signals that are pending, and what a process does with them.

#include <array>
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>

#include "process/signal_info.hpp"

namespace piccolo::posix {

// As the kernel stores it: struct sigaction of rt_sigaction(2).
struct SignalAction {
  static constexpr std::uint64_t by_default = 0;  // SIG_DFL
  static constexpr std::uint64_t ignore = 1;      // SIG_IGN
  static constexpr std::uint64_t has_restorer = 0x0400'0000;

  bool has_handler() const noexcept { return handler > ignore; }
  bool has(unsigned flag) const noexcept { return (flags & flag) != 0; }

  std::uint64_t handler = by_default;
  std::uint64_t flags = 0;
  std::uint64_t restorer = 0;
  SignalSet mask = 0;
};

// The pending signals of a process or of a thread.
class SignalQueue {
 public:
  SignalSet set() const noexcept { return set_; }
  std::size_t size() const noexcept { return queued_.size(); }
  void add(const siginfo_t& info);
  // The next of these in the order of Linux: faults, then by number, then by age.
  std::optional<siginfo_t> take(SignalSet among) noexcept;

 private:
  SignalSet set_ = 0;
  std::list<siginfo_t> queued_;
};

class Signals {
 public:
  SignalAction& action(int signal) noexcept { return (*actions_)[index(signal)]; }
  const SignalAction& action(int signal) const noexcept { return (*actions_)[index(signal)]; }
  // Explicitly, or by its default action.
  bool is_ignored(int signal) const noexcept;
  SignalSet caught() const noexcept;
  SignalSet ignored() const noexcept;  // with SIG_IGN

  // For a new process, in which nothing is pending.
  Signals inherited(bool shares_actions) const;
  // For a new program (execve(2)).
  void forget_handlers();

  SignalQueue pending;  // for any thread

 private:
  using Actions = std::array<SignalAction, last_signal>;
  static std::size_t index(int signal) noexcept { return static_cast<std::size_t>(signal - 1); }

  std::shared_ptr<Actions> actions_ = std::make_shared<Actions>();
};

}  // namespace piccolo::posix
