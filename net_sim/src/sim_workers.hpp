#pragma once

// `offload` in a simulation. Each busy worker is a fiber of its process, so a pause stops it, a
// crash destroys it, and its real system calls are reported like those of a task.

#include <cstdint>
#include <memory>

#include "piccolo/core/clock.hpp"
#include "piccolo/core/detail/fiber_set.hpp"
#include "piccolo/core/detail/job_queue.hpp"
#include "piccolo/core/detail/workers.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/options.hpp"

namespace piccolo {

class SimWorkers final : public detail::Workers {
 public:
  SimWorkers(Executor& executor, Clock& clock, const Random& random,
             const WorldOptions& options) noexcept
      : executor_(executor),
        clock_(clock),
        random_(random),
        options_(options),
        fibers_(executor, site_hash("offload")) {}

  void start(std::shared_ptr<detail::Job> job) override;
  void abandon(const detail::Job& job) noexcept override { queue_.abandon(job); }
  std::function<void()> waker_of(std::shared_ptr<Changes> changes) override;
  void clear() noexcept { fibers_.clear(); }

 private:
  Task<void> work(std::shared_ptr<detail::Job> job);
  Duration draw_time();

  Executor& executor_;
  Clock& clock_;
  const Random& random_;
  const WorldOptions& options_;
  std::uint64_t drawn_ = 0;
  detail::JobQueue<detail::Job> queue_;
  detail::FiberSet fibers_;
};

}  // namespace piccolo
