#pragma once

// What happens before `main` in a program that calls `check`, and only in such a program.

#include <array>
#include <csignal>

namespace piccolo::sim {

// While it exists, crashes are handled as before `main`: by a sanitizer, or not at all. A
// framework's handler would report the crash of a worker as the end of the test program.
class FirstCrashHandlers {
 public:
  static constexpr std::array signals{SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT};

  FirstCrashHandlers();
  ~FirstCrashHandlers();
  FirstCrashHandlers(const FirstCrashHandlers&) = delete;
  FirstCrashHandlers& operator=(const FirstCrashHandlers&) = delete;

 private:
  std::array<struct sigaction, signals.size()> before_{};
};

}  // namespace piccolo::sim
