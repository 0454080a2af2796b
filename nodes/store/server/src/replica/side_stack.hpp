#pragma once

// Runs a function on a stack of its own, in the calling thread, so that it can pause at any depth.
// Coroutines cannot do that inside Lua.

#include <ucontext.h>

#include <cstddef>
#include <exception>
#include <functional>

namespace piccolo::store {

class SideStack {
 public:
  // Lua nests 200 calls of C functions at most, and JSON 1,000 levels.
  static constexpr std::size_t stack_bytes = std::size_t{4} << 20U;

  SideStack();  // throws `std::bad_alloc`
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

  std::byte* memory_;
  Context outside_;
  Context inside_;
  std::function<void()> function_;
  std::exception_ptr exception_;
};

}  // namespace piccolo::store
