#include "piccolo/core/offload.hpp"

#include "piccolo/core/operation.hpp"

namespace piccolo::detail {

// Starts a job and waits for it. A cancellation reaches the workers at once, and not only when the
// task resumes, so that none of them can start the job in between.
class JobOperation final : public BasicOperation<JobOperation, void> {
 public:
  struct Description {
    using operation_type = JobOperation;
    Workers* workers;
    const std::shared_ptr<Job>* job;
  };

  explicit JobOperation(Description description) noexcept
      : workers_(*description.workers), job_(*description.job) {}
  ~JobOperation() { abandon(); }

  void start() {
    fiber_->begins_work();
    workers_.start(job_);
    job_->waiting = this;
  }
  void forget() noexcept {
    job_->waiting = nullptr;
    workers_.abandon(*job_);
  }

 private:
  Workers& workers_;
  const std::shared_ptr<Job>& job_;
};

void Job::finish() noexcept {
  if (waiting != nullptr) std::exchange(waiting, nullptr)->finish({});
}

Task<Result<void>> run_job(Env& env, std::shared_ptr<Job> job) {
  PICCOLO_ASSERT(env.workers != nullptr,
                 "this Env has no workers for `offload`: copy `workers` from that of the world");
  const Fiber* const fiber = co_await this_fiber();
  job->queued_at = env.clock.now();
  const JobOperation::Description work{env.workers, &job};
  const Result<void> finished = co_await work;
  if (finished) fiber->took_effect();
  if (finished && job->exception) std::rethrow_exception(job->exception);
  co_return finished;
}

}  // namespace piccolo::detail
