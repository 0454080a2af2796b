#include "piccolo/core/fiber.hpp"

#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/executor.hpp"
#include "piccolo/core/frame_pool.hpp"
#include "piccolo/core/operation.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

namespace {

PromiseBase& take_over(Task<void>& task) {
  const auto frame = task.release();
  PICCOLO_ASSERT(frame, "a task was spawned twice, or after it was moved from");
  return frame.promise();
}

}  // namespace

Fiber::Fiber(Executor& executor, FiberOwner& owner, Task<void> outermost, std::uint64_t id)
    : executor_(executor),
      owner_(owner),
      outermost_(take_over(outermost)),
      innermost_(&outermost_),
      resume_at_(outermost_.self),
      id_(id),
      order_base_(executor.order_base(id)),
      all_next_(executor.all_fibers_) {
  outermost_.fiber = this;
  if (all_next_ != nullptr) all_next_->all_previous_ = this;
  executor.all_fibers_ = this;
  ++executor.live_fibers_;
}

Fiber::~Fiber() {
  PICCOLO_ASSERT(executor_.current_ != this,
                 "a fiber destroyed itself while it was running: a task or handler must not "
                 "destroy its own `Scope`, server or peer set; cancel the task instead, and "
                 "destroy the object after it has ended");
  outermost_.self.destroy();
  if (queued()) executor_.ready_.erase(*this);
  (all_previous_ != nullptr ? all_previous_->all_next_ : executor_.all_fibers_) = all_next_;
  if (all_next_ != nullptr) all_next_->all_previous_ = all_previous_;
  --executor_.live_fibers_;
}

void Fiber::request_cancel() noexcept {
  ++cancel_requests_;
  if (pending_ != nullptr) pending_->cancel();
}

void Fiber::retract_cancel() noexcept {
  PICCOLO_ASSERT(cancel_requests_ > 0, "a cancellation was withdrawn twice");
  if (--cancel_requests_ == 0) forget_canceled_operations();
}

void Fiber::count_canceled_operation() noexcept {
  ++canceled_operations_;
  if (racer_ != nullptr) racer_->release();
}

bool Fiber::forget_canceled_operations() noexcept {
  return std::exchange(forgotten_operations_, canceled_operations_) < canceled_operations_;
}

void* Fiber::operator new(std::size_t bytes) { return frame_pool::allocate(bytes); }

void Fiber::operator delete(void* memory, std::size_t bytes) noexcept {
  frame_pool::deallocate(memory, bytes);
}

}  // namespace piccolo
