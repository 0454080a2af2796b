#pragma once

// The part of the bridge that needs no Boost: a queue of completion handlers.

#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <system_error>

#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/core/detail/fiber_set.hpp"
#include "piccolo/core/env.hpp"

namespace piccolo::bridge::detail {

class Completion;
class Loop;

// For a cancellation slot of Asio, which may live longer or shorter than the operation.
class Canceler {
 public:
  explicit Canceler(Completion& of) noexcept;
  ~Canceler();
  Canceler(const Canceler&) = delete;
  Canceler& operator=(const Canceler&) = delete;

  template <class Type>
  void operator()(Type type) noexcept {
    if (type != Type::none) cancel();
  }

 private:
  friend class Completion;
  void cancel() noexcept;

  Completion* completion_;
};

// An operation of Asio with its handler. Its loop owns it. It can own its I/O object, for example
// in the frame of a coroutine, so it must detach itself from that when it is destroyed.
class Completion {
 public:
  explicit Completion(Loop& loop) noexcept;
  virtual ~Completion();
  Completion(const Completion&) = delete;
  Completion& operator=(const Completion&) = delete;

  // Queues the call of the handler.
  void finish(std::error_code result = {}, std::size_t transferred = 0) noexcept;
  // Finishes it soon, if it is not finished.
  virtual void cancel() noexcept {}
  // Destroys this, and then calls the handler.
  virtual void complete() = 0;

  static void* operator new(std::size_t size) { return block_pool::allocate(size); }
  static void operator delete(void* memory, std::size_t size) noexcept {
    block_pool::deallocate(memory, size);
  }

  Completion* previous = nullptr;
  Completion* next = nullptr;

 protected:
  // Before the handler is destroyed: nothing refers to this any more.
  virtual void detach() noexcept {}

  Loop& loop_;
  std::error_code error_;
  std::size_t bytes_ = 0;

 private:
  friend class Canceler;
  Canceler* canceler_ = nullptr;
  bool is_finished_ = false;
};

// A call of `Context::run` that has work to wait for.
struct Run {
  Run() = default;
  virtual ~Run() = default;
  Run(const Run&) = delete;
  Run& operator=(const Run&) = delete;
  virtual void cancel() = 0;

  bool has_ended = false;
  Changes changed;
};

class Loop {
 public:
  explicit Loop(Env& of);
  ~Loop() {
    clear();
    fibers.clear();
  }
  Loop(const Loop&) = delete;
  Loop& operator=(const Loop&) = delete;

  // Calls handlers until `run` has ended. A cancellation is passed on to it. Without `run`,
  // until it is canceled. Rethrows the exception of a handler.
  Task<void> call_handlers(std::shared_ptr<Run> run);
  void fail(std::exception_ptr exception) noexcept;
  // Destroys all handlers without calling them.
  void clear() noexcept;
  // The loop whose handler this thread is calling, or null.
  static Loop* current() noexcept;

  Env& env;
  piccolo::detail::FiberSet fibers;
  std::function<std::uint32_t()> masks;  // for WebSocket; null until it is needed

 private:
  friend class Completion;
  struct Runner;

  Task<void> dispatch();
  Task<void> wait_for_end(Runner* runner, bool ends_at_exception);

  piccolo::detail::WaitList<Completion> pending_;
  piccolo::detail::WaitList<Completion> finished_;
  piccolo::detail::WaitList<Runner> runners_;
  Changes has_work_;
  std::exception_ptr exception_;  // for the next runner
  bool is_clearing_ = false;
};

}  // namespace piccolo::bridge::detail
