#pragma once

// with_timeout(clock, 5s, operation): returns the result of the operation, or `timed_out` if it has
// not completed by then. `operation` is a description (`stream.read_some(buffer)`) or a task. A
// task is canceled as a whole, and `with_timeout` waits until it has ended.
//
// A task that returns a `Result` says by itself whether it has succeeded. For one that returns
// `void` or a plain `T`, the result is a `Result<void>` or `Result<T>`, which fails exactly if one
// of the task's operations was canceled. So an operation that has completed in time keeps its
// result, even if its task only runs after the deadline.
//
// The error is `operation_canceled` only if something outside of this call has canceled the caller.
// The longest duration means that there is no limit.

#include <cstdint>
#include <type_traits>
#include <utility>

#include "piccolo/core/clock.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

// After the deadline, cancels all operations of the fiber until the guard is destroyed.
class Deadline final : private Timer {
 public:
  Deadline(Fiber& fiber, Clock& clock, SaturatedDuration after) : fiber_(fiber), clock_(clock) {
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

  // Whether the deadline is the cause of the fiber's cancellation: it came first, or the earlier
  // requests, such as those of inner deadlines, have been withdrawn.
  bool expired() const noexcept { return came_first_ || (fired_ && fiber_.cancel_requests() == 1); }

 private:
  void fire() noexcept override {
    fired_ = true;
    came_first_ = !fiber_.cancel_requested();
    fiber_.request_cancel();
  }

  Fiber& fiber_;
  Clock& clock_;
  bool fired_ = false;
  bool came_first_ = false;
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
template <class Awaitable>
Task<detail::TimedResult<detail::Awaited<Awaitable>>> with_timeout(Clock& clock,
                                                                   SaturatedDuration after,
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
    const std::uint64_t before = fiber->canceled_operations();
    if constexpr (std::is_void_v<T>) {
      co_await std::move(operation);
      if (!fiber->was_interrupted(before)) co_return Result<T>();
    } else {
      T value = co_await std::move(operation);
      if (!fiber->was_interrupted(before)) co_return Result<T>(std::in_place, std::move(value));
    }
    co_return failure(deadline.expired() ? std::errc::timed_out : std::errc::operation_canceled);
  }
}

}  // namespace piccolo
