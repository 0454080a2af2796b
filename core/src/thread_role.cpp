#include "piccolo/core/detail/thread_role.hpp"

#include <utility>

namespace piccolo {
namespace detail {
namespace {

constinit thread_local const ThreadRole* innermost_role = nullptr;

}  // namespace

ThreadRole::ThreadRole(Executor& executor, Kind kind) noexcept
    : executor_(executor),
      kind_(kind),
      had_thread_(executor.has_thread_.exchange(true)),
      outer_(std::exchange(innermost_role, this)) {}

ThreadRole::~ThreadRole() {
  innermost_role = outer_;
  executor_.has_thread_ = had_thread_;
}

ThreadRole::Kind ThreadRole::current() noexcept {
  return innermost_role != nullptr ? innermost_role->kind_ : Kind::none;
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
