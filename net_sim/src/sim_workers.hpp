#pragma once

// `offload` in a simulation. Each busy worker is a fiber of its process, so a pause stops it, a
// crash destroys it, and its real system calls are reported like those of a task.

#include <cstdint>
#include <memory>
#include <set>

#include "piccolo/core/clock.hpp"
#include "piccolo/core/detail/fiber_set.hpp"
#include "piccolo/core/detail/job_queue.hpp"
#include "piccolo/core/detail/peer_connection.hpp"
#include "piccolo/core/detail/workers.hpp"
#include "piccolo/core/logger.hpp"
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
  void abandon(detail::Job& job) noexcept override { queue_.abandon(job); }
  std::function<void()> waker_of(std::shared_ptr<Changes> changes) override;
  detail::Reloads& ask_for_reloads() override {
    takes_reloads_ = true;
    return reloads_;
  }
  void peer_joined(const detail::PeerConnection& connection) override {
    peer_connections.insert(connection);
  }
  void peer_lost(const detail::PeerConnection& connection) noexcept override {
    peer_connections.erase(connection);
  }

  // Delivers SIGHUP soon. Calls `stop` if the program has not asked for it by then.
  void hang_up(Logger& log, std::function<void()> stop);
  // From `hang_up` until the program has had the time to read its files with `offload`.
  bool is_reloading() const noexcept { return open_hangups_ > 0; }
  void clear() noexcept { fibers_.clear(); }

  std::set<detail::PeerConnection> peer_connections;

 private:
  using Entry = detail::JobQueue::Entry;

  Task<void> work(std::shared_ptr<Entry> entry);
  Task<void> deliver_hangup(Logger& log, std::function<void()> stop);
  Duration draw_time();
  Duration time_limit_of(const detail::Job& job) const noexcept;

  Executor& executor_;
  Clock& clock_;
  const Random& random_;
  const WorldOptions& options_;
  std::uint64_t drawn_ = 0;
  detail::JobQueue queue_;
  detail::Reloads reloads_;
  bool takes_reloads_ = false;
  std::size_t open_hangups_ = 0;
  detail::FiberSet fibers_;
};

}  // namespace piccolo
