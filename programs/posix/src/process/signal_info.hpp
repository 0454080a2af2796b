#pragma once

// Numbers and sets of signals, and the information that they carry (sigaction(2)).

#include <csignal>
#include <cstdint>

#include "process/identity.hpp"

namespace piccolo::posix {

using SignalSet = std::uint64_t;

inline constexpr int first_real_time_signal = 32;
inline constexpr int last_signal = 64;

constexpr bool is_signal(int number) noexcept { return number >= 1 && number <= last_signal; }

template <class... Signals>
constexpr SignalSet signal_set(Signals... signals) noexcept {
  return ((SignalSet{1} << (signals - 1)) | ...);
}

inline constexpr SignalSet unblockable_signals = signal_set(SIGKILL, SIGSTOP);
inline constexpr SignalSet fault_signal_set =
    signal_set(SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGTRAP, SIGSYS);
inline constexpr SignalSet crash_signals = fault_signal_set | signal_set(SIGABRT);
// By their default action. All others end the process.
inline constexpr SignalSet stop_signals = signal_set(SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU);
inline constexpr SignalSet signals_without_effect = signal_set(SIGCHLD, SIGCONT, SIGURG, SIGWINCH);

inline siginfo_t kernel_signal(int signal, int code = SI_KERNEL) noexcept {
  siginfo_t info{};
  info.si_signo = signal;
  info.si_code = code;
  return info;
}

inline siginfo_t signal_from(int sender, uid_t user, int signal, int code = SI_USER) noexcept {
  siginfo_t info = kernel_signal(signal, code);
  info.si_pid = sender;
  info.si_uid = user;
  return info;
}

// The process that has sent it, or 0.
inline int sender_of(const siginfo_t& info) noexcept {
  const bool is_sent =
      info.si_code == SI_USER || info.si_code == SI_TKILL || info.si_code == SI_QUEUE;
  return is_sent ? info.si_pid : 0;
}

}  // namespace piccolo::posix
