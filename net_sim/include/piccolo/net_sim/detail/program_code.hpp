#pragma once

// Tells whether a world is executing the code of a C++ program. Observers that the program's
// operations call are not part of it, and neither is the simulated kernel of an existing program.

#include "piccolo/net_sim/world.hpp"

namespace piccolo::detail {

struct ProgramCode {
  static ProgramCode& of(const World& world) noexcept;

  // 0 or 1. Linux can read it at each system call, as the selector of Syscall User Dispatch.
  volatile char is_running = 0;
  ProcessId process = 0;  // whose code is running
};

// The code in this scope is not that of a program, even if a program has called it.
class OutsideProgram {
 public:
  explicit OutsideProgram(ProgramCode& code) noexcept : code_(code), was_running_(code.is_running) {
    code.is_running = 0;
  }
  ~OutsideProgram() { code_.is_running = was_running_; }
  OutsideProgram(const OutsideProgram&) = delete;
  OutsideProgram& operator=(const OutsideProgram&) = delete;

 private:
  ProgramCode& code_;
  char was_running_;
};

}  // namespace piccolo::detail
