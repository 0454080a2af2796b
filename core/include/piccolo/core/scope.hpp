#pragma once

// Structured concurrency. Children are spawned into a scope and do not outlive it:
//
//   Scope scope(env.executor);
//   scope.spawn(serve(env, std::move(stream)));
//   co_await scope.join();
//
// `join` waits for all children. Canceling the fiber that joins cancels the children. An exception
// in a child cancels its siblings and the fiber that opened the scope, so that this fiber reaches
// its `join`, which rethrows the exception. With a `FailureHandler`, the scope passes the exception
// to the handler instead, and all other tasks continue. If a scope is destroyed before its children
// have ended, by an exception, an early return or a crash, it destroys them where they wait.

#include <coroutine>
#include <cstdint>
#include <exception>

#include "piccolo/core/failure_handler.hpp"
#include "piccolo/core/operation.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

// Owns concurrent tasks, which cannot outlive it, and cancels or awaits them together.
class Scope final : public FiberOwner {
 public:
  // The scope is opened by the running fiber, if any. A backend opens its root scope outside of all
  // fibers.
  explicit Scope(Executor& executor, FailureHandler* failures = nullptr) noexcept;
  ~Scope();
  Scope(const Scope&) = delete;
  Scope& operator=(const Scope&) = delete;

  // The child becomes ready, but does not run before the caller waits. Throws std::bad_alloc; the
  // task is then already destroyed.
  void spawn(Task<void> task);

  // Cancels all current children, oldest first, and all children that are spawned later.
  void cancel() noexcept;

  std::size_t size() const noexcept { return size_; }
  bool empty() const noexcept { return size_ == 0; }
  // The first exception of a child, or null; `join` rethrows it.
  std::exception_ptr exception() const noexcept { return exception_; }

  struct Join;
  [[nodiscard]] Join join() noexcept;

 private:
  friend class JoinOperation;
  void fiber_finished(Fiber& fiber) noexcept override;
  void fail(const std::exception_ptr& exception) noexcept;
  void retract_from_opener() noexcept;

  Executor& executor_;
  Fiber* opener_;
  FailureHandler* failures_;
  bool opener_canceled_ = false;
  std::uint64_t id_;
  std::uint64_t spawned_ = 0;
  Fiber* children_ = nullptr;  // oldest first
  Fiber* newest_ = nullptr;
  std::size_t size_ = 0;
  bool canceled_ = false;
  bool was_interrupted_ = false;  // the cancellation has ended an operation of a child
  std::exception_ptr exception_;
  class JoinOperation* join_ = nullptr;
};

// Waits until the scope is empty. If it is canceled, it cancels the children and still waits for
// them.
class JoinOperation final : public Operation {
 public:
  explicit JoinOperation(const Scope::Join& description) noexcept;
  ~JoinOperation();

  bool await_ready() const noexcept { return scope_.empty(); }

  template <class Promise>
  void await_suspend(std::coroutine_handle<Promise> at) noexcept {
    Fiber& fiber = *at.promise().fiber;
    suspend(fiber, at);
    scope_.join_ = this;
    if (fiber.cancel_requested()) cancel();
  }

  void await_resume() const {
    if (canceled_by_ != nullptr && scope_.was_interrupted_) canceled_by_->gives_up();
    scope_.retract_from_opener();
    if (scope_.exception_) std::rethrow_exception(scope_.exception_);
  }

  void cancel() noexcept override {
    if (!scope_.canceled_) canceled_by_ = fiber_;
    scope_.cancel();
  }

 private:
  friend class Scope;
  Scope& scope_;
  Fiber* canceled_by_ = nullptr;  // the waiting fiber, if its cancellation has reached the children
};

// The awaitable that `join` returns.
struct Scope::Join {
  using operation_type = JoinOperation;
  Scope* scope;
};

inline Scope::Join Scope::join() noexcept { return Join{this}; }

}  // namespace piccolo
