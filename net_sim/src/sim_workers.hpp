#pragma once

// `offload` in a simulation. Each job is a fiber of its process, so a pause stops it, a crash
// destroys it, and its real system calls are reported like those of a task.

#include <cstdint>
#include <memory>

#include "piccolo/core/clock.hpp"
#include "piccolo/core/detail/fiber_set.hpp"
#include "piccolo/core/detail/workers.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo {

class SimWorkers final : public detail::Workers {
 public:
  SimWorkers(Executor& executor, Clock& clock, const Random& random) noexcept
      : clock_(clock), random_(random), fibers_(executor, site_hash("offload")) {}

  void start(std::shared_ptr<detail::Job> job) override;
  void clear() noexcept { fibers_.clear(); }

 private:
  Clock& clock_;
  const Random& random_;
  std::uint64_t started_ = 0;
  detail::FiberSet fibers_;
};

}  // namespace piccolo
