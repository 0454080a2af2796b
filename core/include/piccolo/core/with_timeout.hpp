#pragma once

// with_timeout(clock, 5s, operation): returns the result of the operation, or `timed_out` if it has
// not completed by then. `operation` is a description (`stream.read_some(buffer)`) or a task. A
// task is canceled as a whole, and `with_timeout` waits until it has ended.
//
// A task that returns a `Result` says by itself whether it has succeeded. One that returns `void`
// or a plain `T` cannot, so the result is a `Result<void>` or `Result<T>`, which only succeeds if
// the task has ended without being canceled. Otherwise the value is dropped, and the error is
// `timed_out`, or `operation_canceled` if the caller was canceled first.

#include <type_traits>
#include <utility>

#include "piccolo/core/clock.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

// After the deadline, cancels all operations of the fiber until the guard is destroyed.
class Deadline final : private Timer {
 public:
  Deadline(Fiber& fiber, Clock& clock, Duration after) : fiber_(fiber), clock_(clock) {
    clock_.arm(*this, saturating_add(clock_.now(), after));
  }
  ~Deadline() {
    if (fired_) {
      fiber_.retract_cancel();
    } else {
      clock_.disarm(*this);
    }
  }
  Deadline(const Deadline&) = delete;
  Deadline& operator=(const Deadline&) = delete;

  // False if the fiber had already been canceled, because then the deadline is not the cause.
  bool expired() const noexcept { return expired_; }

 private:
  void fire() noexcept override {
    fired_ = true;
    expired_ = !fiber_.cancel_requested();
    fiber_.request_cancel();
  }

  Fiber& fiber_;
  Clock& clock_;
  bool fired_ = false;
  bool expired_ = false;
};

namespace detail {

// A `Result`, or another type that holds a value or an error code.
template <class T>
concept CanFail = requires(T result) {
  !result;
  is_canceled(result.error());
  result = failure(std::errc::timed_out);
};

template <class T>
using TimedResult = std::conditional_t<CanFail<T>, T, Result<T>>;

}  // namespace detail

// Runs an operation or a task, and cancels it if it takes too long.
// This is one template without a constraint, so that a program's own constrained overload wins.
template <class Awaitable>
Task<detail::TimedResult<detail::Awaited<Awaitable>>> with_timeout(Clock& clock, Duration after,
                                                                   Awaitable operation) {
  using T = detail::Awaited<Awaitable>;
  Fiber* const fiber = co_await this_fiber();
  Deadline deadline(*fiber, clock, after);
  if constexpr (detail::CanFail<T>) {
    auto result = co_await std::move(operation);
    if (!result && deadline.expired() && is_canceled(result.error())) {
      result = failure(std::errc::timed_out);
    }
    co_return result;
  } else {
    if constexpr (std::is_void_v<T>) {
      co_await std::move(operation);
      if (!fiber->cancel_requested()) co_return Result<T>();
    } else {
      T value = co_await std::move(operation);
      if (!fiber->cancel_requested()) co_return Result<T>(std::in_place, std::move(value));
    }
    co_return failure(deadline.expired() ? std::errc::timed_out : std::errc::operation_canceled);
  }
}

}  // namespace piccolo
