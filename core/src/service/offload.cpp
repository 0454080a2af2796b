#include "piccolo/core/offload.hpp"

namespace piccolo::detail {

Task<Result<void>> run_job(Env& env, std::shared_ptr<Job> job) {
  PICCOLO_ASSERT(env.workers != nullptr,
                 "this Env has no workers for `offload`: copy `workers` from that of the world");
  const Fiber* const fiber = co_await this_fiber();
  if (fiber->cancel_requested()) co_return co_await job->finished.wait();  // which fails
  job->queued_at = env.clock.now();
  fiber->begins_work();
  env.workers->start(job);
  Result<void> finished = failure(std::errc::operation_canceled);
  // This also runs if the task is destroyed while it waits.
  const auto abandon = [&](const Job* awaited) {
    const std::uint64_t dropped = finished ? 0 : env.workers->abandon(*awaited, env.clock.now());
    if (dropped == 0) return;
    env.log.warn(
        "The workers of `offload` are overloaded, so canceled work is dropped (dropped so far: "
        "{}); use `OffloadOptions` for work that must run",
        dropped);
  };
  const std::unique_ptr<const Job, decltype(abandon)> guard(job.get(), abandon);
  finished = co_await job->finished.wait();
  if (finished) fiber->took_effect();
  if (finished && job->exception) std::rethrow_exception(job->exception);
  co_return finished;
}

}  // namespace piccolo::detail
