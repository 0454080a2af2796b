#pragma once

// A fiber is a chain of tasks that await each other, and the unit of scheduling. At any moment it
// is running, ready, or waiting for exactly one operation. Only the runtime and the authors of new
// operations need this header.

#include <coroutine>
#include <cstdint>
#include <exception>
#include <source_location>

#include "piccolo/core/detail/racer.hpp"
#include "piccolo/core/indexed_heap.hpp"

namespace piccolo {

class Executor;
class Fiber;
class Operation;
template <class>
class Task;
namespace detail {
class OwnedTask;
}

// The part that all task promises share: the position in the chain and, for the task tree, the
// position in the source.
struct PromiseBase {
  Fiber* fiber = nullptr;
  PromiseBase* parent = nullptr;  // the task that awaits this one
  std::coroutine_handle<> self;
  std::exception_ptr exception;
  const char* function = "";
  std::uint32_t line = 0;  // of the current `co_await`

  // The task returned or threw. Returns the coroutine that runs next: the parent if no other fiber
  // is ready.
  std::coroutine_handle<> finished() noexcept;
};

// Notified when the outermost task of a fiber has ended. The owner destroys the fiber.
class FiberOwner {
 public:
  virtual void fiber_finished(Fiber& fiber) noexcept = 0;

 protected:
  ~FiberOwner() = default;
};

class Fiber : public HeapHook {
 public:
  // Takes ownership of the outermost task. `id` depends only on the fiber's ancestors, not on other
  // fibers, so it is the same in every run with the same ancestors.
  Fiber(Executor& executor, FiberOwner& owner, Task<void> outermost, std::uint64_t id);
  // Destroys all frames of the chain. Pending operations unregister themselves.
  ~Fiber();

  Executor& executor() const noexcept { return executor_; }
  std::uint64_t id() const noexcept { return id_; }
  bool cancel_requested() const noexcept { return cancel_requests_ > 0; }
  unsigned cancel_requests() const noexcept { return cancel_requests_; }

  // Each request cancels the pending operation. Later operations then complete at once with
  // `operation_canceled`, until the request is withdrawn. A deadline does this when its scope ends.
  void request_cancel() noexcept;
  void retract_cancel() noexcept;

  // Like `cancel_requested`, for a call that gives up if the answer is yes. The call then counts as
  // a canceled operation, so `with_timeout` knows that its task was cut short.
  bool gives_up() noexcept {
    if (cancel_requested()) [[unlikely]]
      count_canceled_operation();
    return cancel_requested();
  }
  // The operations that cancellations have ended so far.
  std::uint64_t canceled_operations() const noexcept { return canceled_operations_; }
  // Whether there are more than `count` by now, apart from those of withdrawn cancellations.
  bool was_interrupted(std::uint64_t count = 0) const noexcept {
    return canceled_operations_ > count && canceled_operations_ > forgotten_operations_;
  }

  // For calls that consume or send something without an operation of their own. While the fiber is
  // held, such a call must `co_await detail::Turn()` first: see detail/racer.hpp.
  bool is_held() const noexcept { return racer_ != nullptr && racer_->is_held(); }
  void begins_work() const noexcept {
    if (racer_ != nullptr) [[unlikely]]
      racer_->begins_work();
  }
  void took_effect() const noexcept {
    if (racer_ != nullptr) [[unlikely]]
      racer_->took_effect();
  }
  void undo_effect() const noexcept {
    if (racer_ != nullptr) [[unlikely]]
      racer_->undo_effect();
  }
  // Null unless the fiber takes part in a `race`.
  detail::Racer* racer() const noexcept { return racer_; }

  // The exception of the outermost task, after that task has finished.
  std::exception_ptr exception() const noexcept { return outermost_.exception; }

  // Intrusive list of the scope that owns the fiber.
  Fiber* scope_previous = nullptr;
  Fiber* scope_next = nullptr;

  static void* operator new(std::size_t bytes);
  static void operator delete(void* memory, std::size_t bytes) noexcept;

#if __has_include("piccolo/compat/fiber.inc")
#include "piccolo/compat/fiber.inc"
#endif

 private:
  friend class Executor;
  friend class Operation;
  friend class Scope;
  friend struct PromiseBase;
  friend class detail::OwnedTask;
  friend class detail::Race;
  friend class detail::Racer;
  template <class>
  friend class TaskAwaiter;

  void count_canceled_operation() noexcept;
  // Returns `was_interrupted()`, which is false afterwards.
  bool forget_canceled_operations() noexcept;

  Executor& executor_;
  FiberOwner& owner_;
  PromiseBase& outermost_;
  PromiseBase* innermost_;
  std::coroutine_handle<> resume_at_;
  Operation* pending_ = nullptr;
  detail::Racer* racer_ = nullptr;
  std::uint64_t id_;
  std::uint64_t order_base_;  // computed from `id_` and the executor's seed
  std::uint64_t times_ready_ = 0;
  std::uint64_t lowered_priority_ = 0;  // the priority since a change point; 0: that of the id
  std::uint64_t children_ = 0;          // number of scopes opened; for the ids of their children
  unsigned cancel_requests_ = 0;
  std::uint64_t canceled_operations_ = 0;
  std::uint64_t forgotten_operations_ = 0;  // the first so many of them no longer count
  Fiber* all_previous_ = nullptr;           // the executor's list of all fibers
  Fiber* all_next_ = nullptr;
};

}  // namespace piccolo
