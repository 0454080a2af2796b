#include "piccolo/core/reload_signal.hpp"

namespace piccolo {

ReloadSignal::ReloadSignal(Env& env) {
  PICCOLO_ASSERT(env.workers != nullptr,
                 "this `Env` has no signals: copy `workers` from that of the world");
  reloads_ = &env.workers->ask_for_reloads();
  seen_ = reloads_->count;
}

Task<Result<void>> ReloadSignal::wait() {
  const Fiber* const fiber = co_await this_fiber();
  if (seen_ == reloads_->count) co_await reloads_->arrived.wait();
  if (fiber->cancel_requested()) co_return failure(std::errc::operation_canceled);
  seen_ = reloads_->count;
  co_return Result<void>();
}

}  // namespace piccolo
