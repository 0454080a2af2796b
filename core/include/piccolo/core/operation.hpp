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
//
// An operation that consumes or sends something declares `takes_effect`. Its backend must leave it
// pending while it `is_held`, and gets a new `start` for it when that has ended.

#include <coroutine>
#include <new>
#include <optional>
#include <utility>

#include "piccolo/core/assert.hpp"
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

  // True while another racer of the same `race` may be about to win: see detail/racer.hpp. The
  // operation must be pending.
  bool is_held() noexcept {
    if (!fiber_->is_held()) [[likely]]
      return false;
    was_held_ = true;
    return true;
  }

 protected:
  Operation() noexcept = default;
  ~Operation() = default;

  void suspend(Fiber& fiber, std::coroutine_handle<> at) noexcept {
    if (fiber.racer_ != nullptr) [[unlikely]]
      fiber.racer_->release();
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

  // For an operation whose effect would otherwise complete another racer's operation first.
  void claim() const noexcept {
    if (fiber_->racer_ != nullptr) [[unlikely]]
      fiber_->racer_->claim();
  }

  Fiber* fiber_ = nullptr;
  bool was_held_ = false;
  bool is_committed_ = false;  // it has taken effect, so a cancellation completes it

 private:
  friend class detail::Race;
  friend class detail::Racer;
  // Called when the claim in the fiber's race has been given up, or has become final.
  virtual void retry() noexcept {}
};

namespace detail {

// Returns the pending operation of a backend, or null if there is none that it may complete now.
template <class Pending>
Pending* unless_held(Pending* operation) noexcept {
  return operation != nullptr && !operation->is_held() ? operation : nullptr;
}

}  // namespace detail

// The usual operation: returns a `Result<T>`, and completes with `operation_canceled` if it is
// canceled. `Derived` has `void start()` and `void forget() noexcept`, and its destructor calls
// `abandon()`.
template <class Derived, class T>
class BasicOperation : public Operation {
 public:
  static constexpr bool takes_effect = false;

  bool await_ready() const noexcept { return false; }

  template <class Promise>
  bool await_suspend(std::coroutine_handle<Promise> at) {
    Fiber& fiber = *at.promise().fiber;
    Executor& executor = fiber.executor();
    if constexpr (Derived::takes_effect) cancel_if_lost(fiber);
    this->suspend(fiber, at);
    executor.operation_starts(fiber);
    if (fiber.gives_up()) [[unlikely]] {
      this->wake();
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
    if constexpr (Derived::takes_effect) {
      // A failure may win a race, but has consumed nothing.
      if (result_.has_value()) {
        this->fiber_->took_effect();
      } else {
        this->claim();
      }
    }
    this->wake();
  }

  void cancel() noexcept final {
    derived().forget();
    if (!this->is_committed_) this->fiber_->gives_up();
    this->wake();
  }

 protected:
  // The operation has taken effect, and has this result even if it is canceled.
  void commit_to(Result<T> result) noexcept {
    result_ = std::move(result);
    this->is_committed_ = true;
    this->fiber_->took_effect();
  }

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

  static void cancel_if_lost(const Fiber& fiber) noexcept {
    if (fiber.racer() != nullptr) [[unlikely]]
      fiber.racer()->cancel_if_lost();
  }

  void retry() noexcept final {
    if constexpr (Derived::takes_effect) {
      cancel_if_lost(*this->fiber_);
      if (!this->pending() || !std::exchange(this->was_held_, false)) return;
      derived().forget();
      try {
        derived().start();
      } catch (const std::bad_alloc&) {
        derived().forget();
        finish(failure(std::errc::not_enough_memory));
      }
    }
  }

  Result<T> result_ = failure(std::errc::operation_canceled);
};

namespace detail {

template <class Kept>
class TurnOperation;

// `Result<void>`: waits until the fiber is no longer held, and claims its race. `kept` is what the
// call keeps from other tasks meanwhile, such as a permit. A call that has lost never gets its
// turn, but may wait for long, so its `kept` is reset.
template <class Kept = bool>
struct Turn {
  using operation_type = TurnOperation<Kept>;
  Turn() noexcept = default;
  explicit Turn(std::optional<Kept>& value) noexcept : kept(&value) {}

  std::optional<Kept>* kept = nullptr;
};

template <class Kept>
class TurnOperation final : public BasicOperation<TurnOperation<Kept>, void> {
 public:
  static constexpr bool takes_effect = true;
  explicit TurnOperation(Turn<Kept> turn) noexcept : kept_(turn.kept) {}
  ~TurnOperation() { this->abandon(); }

  void start() noexcept {
    const Fiber& fiber = *this->fiber_;
    if (this->is_held()) {
      if (kept_ != nullptr && fiber.racer()->has_lost()) kept_->reset();
      return;
    }
    PICCOLO_ASSERT(kept_ == nullptr || kept_->has_value(), "a call that has lost got its turn");
    this->finish({});
    fiber.undo_effect();  // the effect itself is still to come
  }
  void forget() noexcept {}

 private:
  std::optional<Kept>* const kept_;
};

}  // namespace detail

}  // namespace piccolo
