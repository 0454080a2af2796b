#include "piccolo/core/detail/owned_tasks.hpp"

namespace piccolo::detail {

OwnedTask::OwnedTask(OwnedTasks& owner, PromiseBase& inner) noexcept
    : inner_(&inner), log_(owner.log_), class_name_(owner.class_name_) {
  PICCOLO_ASSERT(owner.mark_ == OwnedTasks::alive,
                 "a task used a server, client or peer set that has been destroyed; declare the "
                 "object before the `Scope` of the tasks that use it");
  link(&owner.newest_);
}

OwnedTask::OwnedTask(OwnedTask&& other) noexcept
    : inner_(std::exchange(other.inner_, nullptr)),
      log_(other.log_),
      class_name_(other.class_name_) {
  if (other.place_ != nullptr) link(other.place_);
  other.unlink();
}

OwnedTask::~OwnedTask() {
  unlink();
  if (inner_ != nullptr) inner_->self.destroy();
}

void OwnedTask::link(OwnedTask** place) noexcept {
  place_ = place;
  older_ = std::exchange(*place, this);
  if (older_ != nullptr) older_->place_ = &older_;
}

void OwnedTask::unlink() noexcept {
  if (place_ == nullptr) return;
  if (older_ != nullptr) older_->place_ = place_;
  *std::exchange(place_, nullptr) = older_;
}

// Makes `task` the innermost task of its fiber, and the one that is resumed next.
std::coroutine_handle<> OwnedTask::continue_in(PromiseBase& task) noexcept {
  task.fiber->innermost_ = &task;
  task.fiber->resume_at_ = task.self;
  return task.self;
}

std::coroutine_handle<> OwnedTask::enter(PromiseBase& wrapper) noexcept {
  inner_->parent = &wrapper;
  inner_->fiber = wrapper.fiber;
  return continue_in(*inner_);
}

std::coroutine_handle<> OwnedTask::leave(PromiseBase& wrapper) noexcept {
  unlink();
  if (wrapper.parent != nullptr) return continue_in(*wrapper.parent);
  // A report lists the spawned tasks that have ended, and users know this one by its class.
  wrapper.function = class_name_;
  wrapper.line = 0;
  return wrapper.finished();
}

// This only runs if the program goes on, so a kill or an exception logs nothing.
void OwnedTask::warn(const Fiber& fiber) const {
  if (fiber.cancel_requested()) return;
  log_.warn(
      "The `{}` was destroyed while it was running; to keep it running, declare it before the "
      "`Scope` of its task",
      class_name_);
}

void OwnedTask::end() noexcept {
  unlink();
  Fiber* const fiber = inner_->fiber;  // null if the task has not started
  PICCOLO_ASSERT(fiber == nullptr || fiber != fiber->executor().current(),
                 "a callback destroyed the object that called it; cancel the object's task "
                 "instead, and destroy the object after that task has ended");
  // A task that has ended has no local variables left, and its wrapper is about to return.
  if (inner_->self.done()) return;
  if (fiber != nullptr) continue_in(*inner_->parent);
  std::exchange(inner_, nullptr)->self.destroy();
  if (fiber != nullptr) fiber->executor().post(*fiber);
}

OwnedTasks::~OwnedTasks() {
  end_all();
  mark_ = 0;
}

void OwnedTasks::end_all() noexcept {
  while (newest_ != nullptr) newest_->end();
}

}  // namespace piccolo::detail
