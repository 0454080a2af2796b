#include "piccolo/core/reload_signal.hpp"

namespace piccolo {

ReloadSignal::ReloadSignal(Env& env) {
  PICCOLO_ASSERT(env.workers != nullptr,
                 "this `Env` has no signals: copy `workers` from that of the world");
  reloads_ = &env.workers->ask_for_reloads();
  seen_ = reloads_->count;
}

Task<Result<void>> ReloadSignal::wait() {
  Fiber* const fiber = co_await this_fiber();
  if (seen_ == reloads_->count) co_await reloads_->arrived.wait();
  if (fiber->is_held()) co_await detail::Turn();
  if (fiber->gives_up()) co_return failure(std::errc::operation_canceled);
  seen_ = reloads_->count;
  fiber->took_effect();
  co_return Result<void>();
}

}  // namespace piccolo
