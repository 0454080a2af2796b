#pragma once

// Operations: everything that a fiber can wait for. An operation is stored in the frame of the
// awaiting coroutine, so starting one allocates nothing. The backend keeps a pointer to it until it
// completes.
//
// The life of an operation: `co_await` creates it in the frame, and `start` passes it to the
// backend. The backend calls `finish` exactly once, possibly within `start`, and the fiber becomes
// ready. If the operation is canceled or destroyed before that, `forget` is called first, and the
// backend must not use the operation afterwards. If `start` throws, the backend must not have kept
// the operation.

#include <coroutine>
#include <utility>

#include "piccolo/core/error.hpp"
#include "piccolo/core/executor.hpp"
#include "piccolo/core/fiber.hpp"
#include "piccolo/core/result.hpp"

namespace piccolo {

class Operation {
 public:
  Operation(const Operation&) = delete;
  Operation& operator=(const Operation&) = delete;

  bool pending() const noexcept { return fiber_ != nullptr; }
  virtual void cancel() noexcept = 0;

 protected:
  Operation() noexcept = default;
  ~Operation() = default;

  void suspend(Fiber& fiber, std::coroutine_handle<> at) noexcept {
    fiber_ = &fiber;
    fiber.pending_ = this;
    fiber.resume_at_ = at;
  }

  // Completes the operation: the fiber becomes ready.
  void wake() noexcept {
    Fiber& fiber = *std::exchange(fiber_, nullptr);
    fiber.pending_ = nullptr;
    fiber.executor().post(fiber);
  }

  // Ends the operation without waking the fiber, because it did not start or its frame is being
  // destroyed.
  void drop() noexcept { std::exchange(fiber_, nullptr)->pending_ = nullptr; }

  Fiber* fiber_ = nullptr;
};

// The usual operation: returns a `Result<T>`, and completes with `operation_canceled` if it is
// canceled. `Derived` has `void start()` and `void forget() noexcept`, and its destructor calls
// `abandon()`.
template <class Derived, class T>
class BasicOperation : public Operation {
 public:
  bool await_ready() const noexcept { return false; }

  template <class Promise>
  bool await_suspend(std::coroutine_handle<Promise> at) {
    Fiber& fiber = *at.promise().fiber;
    Executor& executor = fiber.executor();
    this->suspend(fiber, at);
    executor.operation_starts(fiber);
    if (fiber.cancel_requested()) [[unlikely]] {
      finish(failure(std::errc::operation_canceled));
    } else {
      try {
        derived().start();
      } catch (...) {  // std::bad_alloc: the operation has not started
        this->drop();
        throw;
      }
    }
    return !executor.continue_directly();
  }

  Result<T> await_resume() noexcept { return detail::move_out(result_); }

  // Called by the backend, once. The operation may be destroyed soon after.
  void finish(Result<T> result) noexcept {
    result_ = std::move(result);
    this->wake();
  }

  void cancel() noexcept final {
    derived().forget();
    this->wake();
  }

 protected:
  void set_result_if_canceled(Result<T> result) noexcept { result_ = std::move(result); }

  // Misuse: only one operation of this kind can be pending, and `pending` already is.
  void refuse(Errc code, const Derived& pending) noexcept {
    const BasicOperation& first = pending;
    this->fiber_->executor().report_misuse(code, *this->fiber_, *first.fiber_);
    finish(failure(code));
  }

  void abandon() noexcept {
    if (!this->pending()) [[likely]]
      return;
    derived().forget();
    this->drop();
  }

 private:
  Derived& derived() noexcept { return static_cast<Derived&>(*this); }

  Result<T> result_ = failure(std::errc::operation_canceled);
};

}  // namespace piccolo
