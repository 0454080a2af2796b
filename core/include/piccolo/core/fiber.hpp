#pragma once

// A fiber is a chain of tasks that await each other, and the unit of scheduling. At any moment it
// is running, ready, or waiting for exactly one operation. Only the runtime and the authors of new
// operations need this header.

#include <coroutine>
#include <cstdint>
#include <exception>
#include <source_location>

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

  // Each request cancels the pending operation. Later operations then complete at once with
  // `operation_canceled`, until the request is withdrawn. A deadline does this when its scope ends.
  void request_cancel() noexcept;
  void retract_cancel() noexcept;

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
  template <class>
  friend class TaskAwaiter;

  Executor& executor_;
  FiberOwner& owner_;
  PromiseBase& outermost_;
  PromiseBase* innermost_;
  std::coroutine_handle<> resume_at_;
  Operation* pending_ = nullptr;
  std::uint64_t id_;
  std::uint64_t order_base_;  // computed from `id_` and the executor's seed
  std::uint64_t times_ready_ = 0;
  std::uint64_t lowered_priority_ = 0;  // the priority since a change point; 0: that of the id
  std::uint64_t children_ = 0;          // number of scopes opened; for the ids of their children
  unsigned cancel_requests_ = 0;
  Fiber* all_previous_ = nullptr;  // the executor's list of all fibers
  Fiber* all_next_ = nullptr;
};

}  // namespace piccolo
