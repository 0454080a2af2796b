#pragma once

// Shows the real system calls of this thread to a listener, which can refuse them.
//
// It uses Linux's Syscall User Dispatch: while a byte of memory is 1, each system call raises
// SIGSYS. So turning the trap on and off costs one store, and it also sees the calls that are
// internal to the C library. Processes that the thread starts are not affected.

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace piccolo::sim {

struct TrappedCall {
  long number = 0;
  std::array<long, 6> arguments{};
  void* instruction = nullptr;  // the one after the call
  void* context = nullptr;      // a `ucontext_t`

  // Stores the return addresses, beginning with `instruction`, and returns how many there are.
  std::size_t unwind(std::span<void*> frames) const noexcept;
};

class CallTrap {
 public:
  class Listener;
  struct Decision {
    bool is_refused = false;  // the call fails with EPERM
    // Gets all calls of the thread that this call starts, if any. It must always be the same one.
    Listener* of_new_thread = nullptr;
  };

  class Listener {
   public:
    // Runs in a signal handler, maybe inside `malloc`. Its own system calls are not trapped.
    virtual Decision trapped(const TrappedCall& call) noexcept = 0;

   protected:
    ~Listener() = default;
  };

  // Traps while `selector` is 1. Both arguments must outlive this. A thread can have one trap.
  CallTrap(volatile char& selector, Listener& listener) noexcept;
  ~CallTrap();
  CallTrap(const CallTrap&) = delete;
  CallTrap& operator=(const CallTrap&) = delete;

  // Why nothing is trapped, such as "under valgrind". Empty if the trap works.
  std::string_view obstacle() const noexcept { return obstacle_; }

 private:
  std::string_view obstacle_;
  [[maybe_unused]] bool was_blocked_ = false;  // SIGSYS
};

// A system call that bypasses the C library, any function that replaces one of it, and the trap.
// Returns the result, or minus the error number.
long untrapped_call(long number, long first = 0, long second = 0, long third = 0, long fourth = 0,
                    long fifth = 0) noexcept;

// Whether this code executes trapped calls. A stack has it as an extra innermost frame.
bool is_code_of_call_trap(const void* address) noexcept;

}  // namespace piccolo::sim
