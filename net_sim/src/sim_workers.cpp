#include "sim_workers.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <thread>
#include <utility>

#include "piccolo/core/detail/paused_work.hpp"
#include "piccolo/core/detail/thread_role.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {
namespace {

// Each start of a process divides the longest time of a job by one of these.
constexpr std::array<std::int64_t, 4> worker_speeds{1000, 100, 10, 1};
constexpr Duration longest_wake_delay = std::chrono::milliseconds(1);

Task<void> notify_after(Clock& clock, Duration delay, std::shared_ptr<Changes> changes) {
  co_await clock.sleep_for(delay);
  changes->notify();
}

}  // namespace

Duration SimWorkers::draw_time() {
  const Duration longest =
      options_.longest_job / pick(worker_speeds, random_.stream("offload speed"));
  return random_.stream("offload", ++drawn_).between(Duration(1), std::max(longest, Duration(1)));
}

// Unless the world has described its workers, a burst of any size must end within twice the longest
// time of a job. So this job gets only its share of what is left of that time for the oldest one.
Duration SimWorkers::time_limit_of(const detail::Job& job) const noexcept {
  const WorldOptions defaults;
  if (!options_.shortens_queued_jobs || options_.workers != defaults.workers ||
      options_.longest_job != defaults.longest_job)
    return Duration::max();
  const TimePoint end = std::min(job.queued_at, queue_.oldest_arrival()) + 2 * options_.longest_job;
  const auto rounds = static_cast<std::int64_t>(queue_.size() / options_.workers);
  const std::int64_t shares = queue_.size() == 0 ? 1 : rounds + 2;
  return std::max((end - clock_.now()) / shares, Duration(1));
}

Task<void> SimWorkers::work(std::shared_ptr<Entry> entry) {
  // An idle thread needs time to wake up, and a busy one goes on at once.
  for (Duration wait = draw_time(); entry; entry = queue_.next()) {
    detail::Job& job = *entry->job;
    co_await clock_.sleep_for(std::exchange(wait, Duration(1)));
    detail::PausedWork paused;
    {
      const detail::ThreadRole role(executor_, detail::ThreadRole::Kind::inline_worker, &paused);
      if (!job.run()) continue;
    }
    if (!paused.empty()) co_await paused.finish(*this);
    co_await clock_.sleep_for(std::min(draw_time(), time_limit_of(job)));
    job.finish();
  }
}

void SimWorkers::start(std::shared_ptr<detail::Job> job) {
  queue_.add(std::make_shared<Entry>(Entry{std::move(job)}), options_.workers,
             [this](std::shared_ptr<Entry> first) { fibers_.spawn(work(std::move(first))); });
}

Task<void> SimWorkers::deliver_hangup(Logger& log, std::function<void()> stop) {
  const Duration delay = random_.stream("wake", ++drawn_).between(Duration(1), longest_wake_delay);
  co_await clock_.sleep_for(delay);
  log.info("Received SIGHUP, {}", takes_reloads_ ? "reloading" : "shutting down");
  takes_reloads_ ? reloads_.add_one() : stop();
  co_await clock_.sleep_for(2 * options_.longest_job + longest_wake_delay);
  --open_hangups_;
}

void SimWorkers::hang_up(Logger& log, std::function<void()> stop) {
  fibers_.spawn(deliver_hangup(log, std::move(stop)));
  ++open_hangups_;
}

std::function<void()> SimWorkers::waker_of(std::shared_ptr<Changes> changes) {
  return [this, changes = std::move(changes), thread = std::this_thread::get_id()] {
    PICCOLO_ASSERT(thread == std::this_thread::get_id(),
                   "a real thread has used the `Inbox` of a simulated node, which no seed can "
                   "repeat: send from a task or from `offload`");
    const detail::ThreadRole role(executor_, detail::ThreadRole::Kind::loop);
    const Duration delay =
        random_.stream("wake", ++drawn_).between(Duration(1), longest_wake_delay);
    fibers_.spawn(notify_after(clock_, delay, changes));
  };
}

}  // namespace piccolo
