#pragma once

// Runs seeds in worker processes, for campaigns, `shrink` and `when`. Every run has a result, even
// if it crashes or hangs.

#include <chrono>
#include <deque>
#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "run/frameworks/assertion_trap.hpp"
#include "workers/crash_report.hpp"
#include "workers/run_timer.hpp"
#include "workers/worker_loop.hpp"
#include "workers/worker_process.hpp"

namespace piccolo::sim {

struct PoolOptions {
  unsigned jobs = 1;  // worker processes; 0 is 1
  // False: runs one by one in the calling process, which ends if a run crashes.
  bool fork = true;
  // Time without an event after which a run violates `hang` (run_timer.hpp); zero for no limit.
  Duration patience = std::chrono::seconds(60);
  // True: workers get several short runs at a time, so that they do not wait for requests.
  bool ahead = true;
  std::vector<std::string> known = {};  // of the scenario, for runs that crash or hang
  bool ends_slow_runs = false;          // a run that still advances after `patience` is unfinished
};

struct FinishedRun {
  std::uint64_t number = 0;
  RunResult result;
  std::exception_ptr error;  // thrown by the run; then there is no result
};

// Computes how many runs a worker gets at a time: one if runs are long, otherwise as many as take
// about two milliseconds, and the same number again before it has finished them.
class RunsAhead {
 public:
  // Adds the real time of a run to the average.
  void learn(Duration took) noexcept { average_ += (took - average_) / 8; }
  // The number of runs to send to a worker that still has `has` runs.
  std::size_t wanted(std::size_t has) const noexcept;

 private:
  static constexpr Duration long_run = std::chrono::milliseconds(5);
  Duration average_ = 2 * long_run;
};

// Runs one world, in this scenario unless a request contains another one; that gets its programs.
// Both must outlive the result.
RunWork runs_of(const WorldDescription& world, const Scenario& scenario);

class WorkerPool {
 public:
  // The longest time that `wait` waits.
  static constexpr std::chrono::milliseconds tick{100};

  // Forks processes when there are runs for them. The calling process should have no other threads.
  WorkerPool(RunWork work, const PoolOptions& options);

  // The number of additional runs that keep all workers busy.
  std::size_t wanted() const;
  // `number` identifies the run in its result. Numbers must be unique.
  void add(std::uint64_t number, RunRequest request);
  // Returns the runs that have ended, in any order. If there are none, waits for one, at most for a
  // tick. Forwards the standard error of the runs.
  std::vector<FinishedRun> wait();
  // Whether all runs have ended and were returned.
  bool idle() const noexcept;

  // The time of the busiest job (run_timer.hpp), plus the CPU time of this process. On an idle
  // machine, that is about the real time.
  Duration time_used() const noexcept;

  // Drops the runs that no worker has yet.
  void drop_waiting();
  // Kills all workers and their runs. Returns the runs that had crashed and were being repeated.
  std::vector<FinishedRun> stop();

  // Waits for a single run. There must be no others. Throws the exceptions of the run. Calls
  // `on_tick`, unless it is empty, while it waits.
  RunResult run_alone(RunRequest request, const std::function<void()>& on_tick = nullptr);

 private:
  struct Run {
    std::uint64_t number = 0;
    RunRequest request;
    std::optional<WorkerDeath> crash;  // set if the run crashed and is repeated to keep its log
    unsigned kills = 0;                // how often a limit has ended its worker
  };
  struct Worker {
    std::optional<WorkerProcess> process;
    std::string received;
    std::deque<Run> runs;  // in the order of execution
    // Set after the worker was told to end because of a hung or slow run: `WorkerRecord::since` of
    // that run.
    std::optional<std::int64_t> given_up;
    std::chrono::steady_clock::time_point given_up_at;
    bool is_slow = false;  // the run that was given up
    RunTimer timer;
    Duration earlier_time{0};  // of its earlier processes
    bool is_retired = false;   // it gets no more runs, because the machine cannot afford it

    void measure();
    void reset();
  };

  void run_here();
  std::size_t wanted_by(const Worker& worker) const;
  bool start(Worker& worker);
  bool retire(Worker& worker);
  void assign_runs();
  void give(Worker& worker, std::size_t count);
  void poll_workers() const;
  void serve(Worker& worker);
  void take(Worker& worker, ReplyMessage reply);
  void handle_exit(Worker& worker);
  void handle_crash(Worker& worker, Run run);
  void handle_early_exit(const Worker& worker);
  void stop_if_hung(Worker& worker) const;
  void finish(const Run& run, RunResult result) {
    finished_.push_back({run.number, std::move(result), {}});
  }
  void finish_aborted(const Run& run, RunResult result);

  const TrapScope traps_;
  const RunWork work_;
  PoolOptions options_;
  const Duration cpu_time_at_start_;
  ChildSignal child_signal_;
  std::deque<Run> waiting_;
  std::deque<Worker> workers_;
  std::vector<FinishedRun> finished_;
  RunsAhead ahead_;
  unsigned early_exits_ = 0;
};

}  // namespace piccolo::sim
