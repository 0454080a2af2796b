#include "piccolo/core/detail/thread_role.hpp"

#include <utility>

namespace piccolo {
namespace detail {
namespace {

constinit thread_local const ThreadRole* innermost_role = nullptr;
constinit thread_local bool is_simulating = false;

}  // namespace

ThreadRole::Simulating::Simulating() noexcept
    : was_simulating_(std::exchange(is_simulating, true)) {}

ThreadRole::Simulating::~Simulating() { is_simulating = was_simulating_; }

ThreadRole::ThreadRole(Executor& executor, Kind kind, PausedWork* paused) noexcept
    : executor_(executor),
      kind_(kind),
      paused_(paused),
      had_thread_(executor.has_thread_.exchange(true)),
      outer_(std::exchange(innermost_role, this)) {}

ThreadRole::~ThreadRole() {
  innermost_role = outer_;
  executor_.has_thread_ = had_thread_;
}

PausedWork* ThreadRole::paused_work() noexcept {
  return innermost_role != nullptr ? innermost_role->paused_ : nullptr;
}

bool ThreadRole::runs_tasks() noexcept {
  return innermost_role != nullptr ? innermost_role->kind_ == Kind::loop : is_simulating;
}

bool ThreadRole::is_loop_of(const Executor& executor) noexcept {
  const ThreadRole* role = innermost_role;
  while (role != nullptr && &role->executor_ != &executor) role = role->outer_;
  return role != nullptr && role->kind_ == Kind::loop;
}

}  // namespace detail

void Executor::compare_threads() const noexcept {
  if (detail::ThreadRole::is_loop_of(*this)) return;
  constexpr const char* message =
      "an object of a loop was used from another thread, another loop or offloaded work; send the "
      "loop a message through an `Inbox` (piccolo/core/inbox.hpp) instead";
  PICCOLO_ASSERT(hook_ != nullptr, message);
  hook_->misused(message);
}

}  // namespace piccolo
