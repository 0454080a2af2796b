// What becomes of offloaded work whose callers give up, and how long a burst takes in a simulation.

#include <algorithm>
#include <future>
#include <memory>
#include <numeric>
#include <optional>
#include <vector>

#include "piccolo/core/detail/job_queue.hpp"
#include "piccolo/core/offload_options.hpp"
#include "piccolo/core/yield.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/net_sim/world.hpp"
#include "run_to_end.hpp"
#include "sanitized.hpp"
#include "support.hpp"

namespace piccolo::service_test::offloading {

using IfCanceled = OffloadOptions::IfCanceled;
using Records = std::vector<int>;

Records up_to(int count) {
  Records all(static_cast<std::size_t>(count));
  std::ranges::iota(all, 0);
  return all;
}

// The state of a node with one worker. In a real world, the first job keeps that worker busy until
// all jobs are canceled. In a simulation, the worker has the first job but has not woken up yet.
struct Burst {
  Task<void> save(Env& env, int record) {
    const auto work = [this, record, released = release] {
      if (is_real && record == 0) has_started.set_value();
      if (is_real) released.wait();
      saved.push_back(record);
    };
    ++queued;
    if (options) {
      co_await offload(env, work, *options);
    } else {
      co_await offload(env, work);
    }
  }

  Task<void> run(Env& env) {
    Watched watched(env);
    Scope requests(env.executor);
    for (int record = 0; record < count; ++record) requests.spawn(save(watched.env, record));
    while (queued < count) co_await yield();
    if (is_real) has_started.get_future().wait();
    requests.cancel();
    disk.set_value();  // before the canceled tasks have resumed
    co_await requests.join();
    const auto work = [] {};  // it comes after all other work that still runs
    const OffloadOptions must_run{.if_canceled = OffloadOptions::IfCanceled::run};
    co_await offload(env, work, must_run);
    log = watched.text;
  }

  int count = 0;
  std::optional<OffloadOptions> options;
  bool is_real = false;
  int queued = 0;
  std::promise<void> has_started;
  std::promise<void> disk;
  std::shared_future<void> release = disk.get_future().share();
  Records saved;
  std::string log;
};

void run_in_world(std::uint64_t seed, const WorldOptions& options,
                  const conformance::Program& program) {
  World world(seed, options);
  world.start(world.add_process(world.add_host("a"), "a", program));
  REQUIRE(test::run_to_end(world).empty());
}

std::unique_ptr<Burst> cancel_a_burst(bool is_real, int count,
                                      std::optional<OffloadOptions> options) {
  auto burst = std::make_unique<Burst>();
  burst->count = count;
  burst->options = options;
  burst->is_real = is_real;
  const auto program = [&burst](Env& env) { return burst->run(env); };
  if (is_real) {
    RealOptions real;
    real.workers = 1;
    real.handle_signals = false;
    RealWorld world(real);
    world.start(0, program);
    world.run();
  } else {
    WorldOptions simulated;
    simulated.workers = 1;
    simulated.ready_order = ReadyOrder::fifo;
    simulated.lateness = false;
    run_in_world(1, simulated, program);
  }
  return burst;
}

TEST_CASE("canceled work that has not started never runs") {
  for (const bool is_real : {false, true}) {
    for (const auto& options : {std::optional<OffloadOptions>(), std::optional(OffloadOptions())}) {
      const auto burst = cancel_a_burst(is_real, 500, options);
      CHECK(burst->saved == up_to(is_real ? 1 : 0));
      CHECK(burst->log.empty());
    }
  }
}

TEST_CASE("an option runs canceled work, in order") {
  for (const bool is_real : {false, true}) {
    const auto burst =
        cancel_a_burst(is_real, 2500, OffloadOptions{.if_canceled = IfCanceled::run});
    CHECK(burst->saved == up_to(2500));
    CHECK(burst->log.empty());
  }
}

// One worker that finishes a job in each tick of 5 ms. Callers wait for 50 ticks.
class TickedQueue {
 public:
  // Returns the number of jobs that have ended in time.
  int run(int ticks, int jobs_per_100_ticks) {
    int in_time = 0;
    for (int tick = 0; tick < ticks; ++tick) {
      now_ += 5ms;
      if (running_) {
        in_time += static_cast<int>(std::erase(awaited_, running_->job));
        running_ = queue_.next();
      }
      for (owed_ += jobs_per_100_ticks; owed_ >= 100; owed_ -= 100) add();
      while (!awaited_.empty() && now_ - awaited_.front()->queued_at >= 250ms) {
        queue_.abandon(*awaited_.front());
        awaited_.erase(awaited_.begin());
      }
    }
    return in_time;
  }

 private:
  struct Nothing final : detail::Job {
    void call() override {}
  };

  void add() {
    const auto job = awaited_.emplace_back(std::make_shared<Nothing>());
    job->queued_at = now_;
    queue_.add(std::make_shared<detail::JobQueue::Entry>(detail::JobQueue::Entry{job}), 1,
               [this](auto first) { running_ = std::move(first); });
  }

  detail::JobQueue queue_;
  std::shared_ptr<detail::JobQueue::Entry> running_;
  std::vector<std::shared_ptr<detail::Job>> awaited_;
  TimePoint now_;
  int owed_ = 0;
};

TEST_CASE("under lasting overload, the workers soon finish only work that is still awaited") {
  for (const int load : {110, 200, 1000}) {
    CAPTURE(load);
    TickedQueue queue;
    queue.run(load == 110 ? 2000 : 250, load);
    CHECK(queue.run(10'000, load) >= 9500);
  }
}

Task<void> time_a_job(Env& env, Duration after, Duration& longest) {
  co_await env.clock.sleep_for(after);
  const TimePoint begin = env.clock.now();
  const auto nothing = [] {};
  co_await offload(env, nothing);
  longest = std::max(longest, env.clock.now() - begin);
}

Task<void> time_jobs(Env& env, int count, Duration spacing, Duration& longest) {
  Scope jobs(env.executor);
  for (int each = 0; each < count; ++each) jobs.spawn(time_a_job(env, each * spacing, longest));
  co_await jobs.join();
}

TEST_CASE("in a simulation, each job ends within 200 ms, however many there are") {
  WorldOptions on_time;  // a late task would only notice the end afterwards
  on_time.lateness = false;
  for (const int count : {1, 5, 9, 40, test::sanitized ? 400 : 2000}) {
    for (const Duration spacing : {Duration(0), Duration(100us), Duration(7ms)}) {
      Duration longest{0};
      for (std::uint64_t seed = 1; seed <= 20; ++seed)
        run_in_world(seed, on_time,
                     [&](Env& env) { return time_jobs(env, count, spacing, longest); });
      CAPTURE(count, spacing.count(), longest.count());
      CHECK((longest > 50ms && longest <= 200ms));
    }
  }
}

TEST_CASE("after set_workers, a burst takes the time of all its jobs") {
  Duration longest{0};
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    World world(seed, WorldOptions());
    world.set_workers(4, WorldOptions().longest_job);
    world.start(world.add_process(world.add_host("a"), "a",
                                  [&](Env& env) { return time_jobs(env, 100, 0s, longest); }));
    REQUIRE(test::run_to_end(world).empty());
  }
  CHECK(longest > 1s);
}

}  // namespace piccolo::service_test::offloading
