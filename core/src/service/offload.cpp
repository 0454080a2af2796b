#include "piccolo/core/offload.hpp"

namespace piccolo::detail {

Task<Result<void>> run_job(Env& env, std::shared_ptr<Job> job) {
  PICCOLO_ASSERT(env.workers != nullptr,
                 "this Env has no workers for `offload`: copy `workers` from that of the world");
  const Fiber* const fiber = co_await this_fiber();
  if (fiber->cancel_requested()) co_return co_await job->finished.wait();  // which fails
  env.workers->start(job);
  Result<void> finished = failure(std::errc::operation_canceled);
  const auto abandon = [&](const Job* awaited) {
    if (!finished) env.workers->abandon(*awaited);
  };
  const std::unique_ptr<const Job, decltype(abandon)> guard(job.get(), abandon);
  finished = co_await job->finished.wait();
  if (finished && job->exception) std::rethrow_exception(job->exception);
  co_return finished;
}

}  // namespace piccolo::detail
