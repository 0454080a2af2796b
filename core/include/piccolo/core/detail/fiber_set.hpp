#pragma once

// Fibers that belong to an object, and not to a task: nobody joins them, and they are destroyed
// where they wait.

#include <cstdint>
#include <exception>
#include <utility>

#include "piccolo/core/executor.hpp"
#include "piccolo/core/fiber.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::detail {

class FiberSet final : private FiberOwner {
 public:
  // The ids of the fibers derive from `site` and from the running fiber, if any.
  FiberSet(Executor& executor, std::uint64_t site) noexcept
      : executor_(executor),
        id_(mix(executor.current() != nullptr ? executor.current()->id() : executor.seed(), site)) {
  }
  ~FiberSet() { clear(); }
  FiberSet(const FiberSet&) = delete;
  FiberSet& operator=(const FiberSet&) = delete;

  // The task must not throw. It does not run before the caller waits.
  Fiber& spawn(Task<void> task) {
    executor_.reserve_for_new_fiber();
    auto* const fiber = new Fiber(executor_, *this, std::move(task), mix(id_, ++spawned_));
    fiber->scope_next = std::exchange(newest_, fiber);
    if (fiber->scope_next != nullptr) fiber->scope_next->scope_previous = fiber;
    executor_.post(*fiber);
    return *fiber;
  }

  // The fiber must not be running.
  void destroy(Fiber& fiber) noexcept {
    (fiber.scope_previous != nullptr ? fiber.scope_previous->scope_next : newest_) =
        fiber.scope_next;
    if (fiber.scope_next != nullptr) fiber.scope_next->scope_previous = fiber.scope_previous;
    delete &fiber;
  }
  void clear() noexcept {
    while (newest_ != nullptr) destroy(*newest_);
  }

 private:
  void fiber_finished(Fiber& fiber) noexcept override {
    PICCOLO_ASSERT(fiber.exception() == nullptr, "a background fiber threw an exception");
    destroy(fiber);
  }

  Executor& executor_;
  const std::uint64_t id_;
  std::uint64_t spawned_ = 0;
  Fiber* newest_ = nullptr;
};

}  // namespace piccolo::detail
