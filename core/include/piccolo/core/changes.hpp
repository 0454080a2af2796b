#pragma once

// Changes: lets the tasks of one node wait for a condition.
//
//   while (copied <= number) {                       copied = next;
//     const auto waited = co_await changed.wait();   changed.notify();
//     if (!waited) co_return;
//   }
//
// A notification is not remembered, so test the condition before each wait. Tasks share one thread,
// so nothing can change between that test and the wait.

#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/operation.hpp"

namespace piccolo {

// Lets the tasks of one node wait for a condition; new code calls it `ConditionVariable`.
class Changes {
 public:
  class WaitOperation;
  // The awaitable that `wait` returns.
  struct Wait {
    using operation_type = WaitOperation;
    Changes* changes;
  };

  Changes() noexcept = default;
  // Tasks that still wait get `operation_canceled`.
  ~Changes();
  Changes(const Changes&) = delete;
  Changes& operator=(const Changes&) = delete;

  // `Result<void>`: fails only with `operation_canceled`.
  [[nodiscard]] Wait wait() noexcept { return Wait{this}; }
  // Wakes all tasks that wait now. They do not run before the caller waits.
  void notify() noexcept;
  void notify_all() noexcept { notify(); }
  // Wakes only the one that has waited longest.
  void notify_one() noexcept;

 private:
  detail::WaitList<WaitOperation> waiting_;
};

// The state of a pending `wait`.
class Changes::WaitOperation final : public BasicOperation<WaitOperation, void> {
 public:
  explicit WaitOperation(Wait description) noexcept : changes_(*description.changes) {}
  ~WaitOperation() { abandon(); }

  void start() noexcept { changes_.waiting_.push(*this); }
  void forget() noexcept { changes_.waiting_.erase(*this); }
  // No other task gets this notification, so it must not be lost in a `race`.
  void finish_alone() noexcept {
    fiber_->took_effect();
    finish({});
  }

  WaitOperation* previous = nullptr;
  WaitOperation* next = nullptr;

 private:
  Changes& changes_;
};

inline Changes::~Changes() {
  while (WaitOperation* const each = waiting_.front()) each->cancel();
}

// If races hold all waiters back, it is not known yet which of them will go on.
inline void Changes::notify_one() noexcept {
  WaitOperation* const first = waiting_.pop_unless_held();
  if (first == nullptr) return notify();
  first->finish_alone();
}

inline void Changes::notify() noexcept {
  while (WaitOperation* const each = waiting_.pop()) each->finish({});
}

}  // namespace piccolo
