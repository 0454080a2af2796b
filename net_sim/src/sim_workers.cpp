#include "sim_workers.hpp"

#include <array>
#include <chrono>
#include <utility>

#include "piccolo/core/task.hpp"

namespace piccolo {
namespace {

// Of the wait for a worker, and of the work. Each start of a process has one of them.
constexpr std::array<Duration, 4> longest_work_times{
    std::chrono::microseconds(100), std::chrono::milliseconds(1), std::chrono::milliseconds(10),
    std::chrono::milliseconds(100)};

Task<void> run_offloaded(Clock& clock, std::shared_ptr<detail::Job> job, Duration wait,
                         Duration work) {
  co_await clock.sleep_for(wait);
  job->run();
  co_await clock.sleep_for(work);
  job->finished.notify();
}

}  // namespace

void SimWorkers::start(std::shared_ptr<detail::Job> job) {
  const Duration longest = pick(longest_work_times, random_.stream("offload speed"));
  Draws draws = random_.stream("offload", ++started_);
  const Duration wait = draws.between(Duration(0), longest);
  const Duration work = draws.between(Duration(1), longest);
  fibers_.spawn(run_offloaded(clock_, std::move(job), wait, work));
}

}  // namespace piccolo
