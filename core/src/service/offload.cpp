#include "piccolo/core/offload.hpp"

namespace piccolo::detail {

Task<Result<void>> run_job(Env& env, std::shared_ptr<Job> job) {
  PICCOLO_ASSERT(env.workers != nullptr,
                 "this Env has no workers for `offload`: copy `workers` from that of the world");
  const Fiber* const fiber = co_await this_fiber();
  if (!fiber->cancel_requested()) env.workers->start(job);
  const Result<void> finished = co_await job->finished.wait();
  if (finished && job->exception) std::rethrow_exception(job->exception);
  co_return finished;
}

}  // namespace piccolo::detail
