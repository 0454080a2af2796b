#pragma once

// Runs a function on a stack of its own, in the calling thread, so that it can recurse deeply and
// pause at any depth. The store's scripts need that, and so does a deeply nested state machine.

#include <ucontext.h>

#include <cstddef>
#include <exception>
#include <functional>

namespace piccolo::consensus {

class SideStack {
 public:
  // Only the pages that are used take memory. Throws `std::bad_alloc`.
  explicit SideStack(std::size_t bytes);
  // The function must not be paused.
  ~SideStack();
  SideStack(const SideStack&) = delete;
  SideStack& operator=(const SideStack&) = delete;

  // Both return when the function has paused or ended, and pass on its exception.
  void start(std::function<void()> function);
  void resume();
  bool is_paused() const noexcept { return function_ != nullptr; }

  // For the function, but not in a handler of an exception.
  void pause() noexcept;

 private:
  struct Context {
    ucontext_t registers{};
    // For the sanitizers.
    const void* bottom = nullptr;
    std::size_t bytes = 0;
    void* fiber = nullptr;
  };

  static void enter(unsigned high, unsigned low) noexcept;
  static void switch_between(Context& from, Context& to) noexcept;

  std::size_t bytes_;
  std::byte* memory_;
  Context outside_;
  Context inside_;
  std::function<void()> function_;
  std::exception_ptr exception_;
};

}  // namespace piccolo::consensus
