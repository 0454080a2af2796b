#include "piccolo/core/detail/lasting_closers.hpp"

#include <algorithm>

namespace piccolo::detail {

LastingClosers::LastingClosers(Env& env) noexcept
    : env_(env), deadline_(env.executor, site_hash("exit")) {
  PICCOLO_ASSERT(env.executor.closers_ == nullptr, "an executor has two sets of closers");
  env.executor.closers_ = this;
}

LastingClosers::~LastingClosers() {
  clear();
  env_.executor.closers_ = nullptr;
}

std::shared_ptr<Closer> LastingClosers::create(CloseTimes times, std::size_t streams_max) {
  std::erase_if(closers_, [](const auto& each) { return each.use_count() == 1 && each->empty(); });
  return closers_.emplace_back(std::make_shared<Closer>(env_, times, streams_max));
}

bool LastingClosers::is_idle() const noexcept {
  return std::ranges::all_of(closers_, &Closer::empty);
}

bool LastingClosers::may_exit() {
  if (phase_ == Phase::overdue || is_idle()) return true;
  if (phase_ == Phase::running) deadline_.spawn(await_deadline());
  phase_ = Phase::exiting;
  return false;
}

Task<void> LastingClosers::await_deadline() {
  const Executor::Draining draining(env_.executor);
  co_await env_.clock.sleep_for(exit_delay_max);
  phase_ = Phase::overdue;
}

// A stream can carry another one, which goes to its own closer when the first is destroyed.
void LastingClosers::clear() noexcept {
  deadline_.clear();
  phase_ = Phase::running;
  while (!is_idle()) {
    for (const auto& each : closers_) each->clear();
  }
}

}  // namespace piccolo::detail
