#pragma once

// Ends the process if a world still keeps it waiting one second after the second signal, because a
// task or offloaded work does not return. It works in the signal handler, and so needs no loop.

namespace piccolo::real {

// Exists while the program waits for a world: in `run`, and for its workers.
class ForcedExit {
 public:
  ForcedExit() noexcept;
  ~ForcedExit();
  ForcedExit(const ForcedExit&) = delete;
  ForcedExit& operator=(const ForcedExit&) = delete;

  // For the signal handler. The exit code is 128 plus the number.
  static void count_signal(int number) noexcept;
  static void forget_signals() noexcept;
  // Whether SIGHUP asks to stop. This also applies to those that have arrived already.
  static void count_hangups(bool counts) noexcept;
};

}  // namespace piccolo::real
