#pragma once

// If the user's code crashes, all members do, and again after each restart. So a last line on the
// standard error says which request it was.

#include <array>
#include <csignal>
#include <vector>

#include "member/user_calls.hpp"

namespace piccolo::replication::detail {

// Handles the signals of a crash while it exists, and then passes them on to the earlier handlers.
// There can be one at a time, on the thread of the member.
class CrashNote {
 public:
  explicit CrashNote(const UserCalls& calls);
  ~CrashNote();
  CrashNote(const CrashNote&) = delete;
  CrashNote& operator=(const CrashNote&) = delete;

 private:
  static constexpr std::array signals{SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTRAP};

  static void handle(int signal, siginfo_t* cause, void* context) noexcept;
  void restore_handlers() const noexcept;

  const UserCalls& calls_;
  const pid_t thread_;
  std::array<struct sigaction, signals.size()> earlier_{};
  std::vector<char> stack_;  // for the handler, in case the crash is a stack overflow
};

}  // namespace piccolo::replication::detail
