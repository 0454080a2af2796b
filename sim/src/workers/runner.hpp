#pragma once

// Executes the requests of one world in worker processes. Every run has a result, even if it
// crashes or hangs.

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
#include "workers/worker_messages.hpp"
#include "workers/worker_process.hpp"

namespace piccolo::sim {

struct RunnerOptions {
  unsigned jobs = 1;  // worker processes; 0 is 1
  // False: runs one by one in the calling process, which ends if a run crashes.
  bool fork = true;
  // Time without an event after which a run violates `hang` (run_timer.hpp); zero for no limit.
  Duration patience = std::chrono::seconds(60);
  // True: workers get several short runs at a time, so that they do not wait for requests.
  bool ahead = true;
  bool ends_slow_runs = false;  // a run that still advances after `patience` is unfinished
  // If not set, the policy of the world and the memory of the machine decide.
  std::optional<CheckpointLimits> checkpoints = {};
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

class Runner {
 public:
  using Receiver = std::function<void(RunReply)>;

  // The longest time that `wait` waits.
  static constexpr std::chrono::milliseconds tick{100};

  // Forks processes when there are runs for them. The calling process should have no other threads.
  // All that `subject` refers to must outlive this.
  Runner(const RunSubject& subject, const RunnerOptions& options);

  // The number of additional runs that keep all workers busy.
  std::size_t wanted() const;
  // Requests of one `family` other than 0 share a checkpoint, so they go to one worker if possible.
  void add(RunRequest request, Receiver receiver, std::uint64_t family = 0);

  // Calls the receivers of the runs that have ended, in any order. If there are none, waits for
  // one, at most for a tick. Forwards the standard error of the runs, except that of control runs.
  void wait();
  // Whether all receivers were called.
  bool idle() const noexcept;
  // The time of the busiest job (run_timer.hpp), plus the CPU time of this process. On an idle
  // machine, that is about the real time.
  Duration time_used() const noexcept;

  // Drops the runs that no worker has yet.
  void drop_waiting();
  // Kills all workers and their runs. Calls the receivers of the runs that had crashed and were
  // being repeated.
  void stop();

  // Puts the run before all that wait, and waits for it. Throws its exceptions. Meanwhile, it calls
  // `goes_on`, and returns nothing if that returns false.
  std::optional<RunReply> run_while(RunRequest request, const std::function<bool()>& goes_on);
  RunReply run(RunRequest request) {
    return *run_while(std::move(request), [] { return true; });
  }

 private:
  struct Run {
    std::uint64_t number = 0;
    RunRequest request;
    Receiver receiver;
    std::uint64_t family = 0;
    RunReply reply = {};  // so far
    std::optional<WorkerDeath> crash =
        {};              // set if the run crashed and is repeated to keep its log
    unsigned kills = 0;  // how often a limit has ended its worker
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
    std::uint64_t family = 0;  // of its latest run
    bool is_retired = false;   // it gets no more runs, because the machine cannot afford it

    void measure();
    void reset();
  };

  void run_here();
  std::size_t wanted_by(const Worker& worker) const;
  bool start(Worker& worker);
  bool retire(Worker& worker);
  void assign_runs();
  std::deque<Run>::iterator next_for(const Worker& worker);
  void give(Worker& worker, std::size_t count);
  void poll_workers() const;
  void serve(Worker& worker);
  void take(Worker& worker, ReplyMessage message);
  void handle_exit(Worker& worker);
  void handle_crash(Worker& worker, Run run);
  void handle_early_exit(const Worker& worker);
  void stop_if_hung(Worker& worker) const;
  void finish(Run& run, RunResult result);
  void finish_crashed(Run& run);
  void call_receivers();

  const TrapScope traps_;
  const RunSubject subject_;
  CheckpointLimits checkpoints_;
  RunnerOptions options_;
  const Duration cpu_time_at_start_;
  ChildSignal child_signal_;
  std::deque<Run> waiting_;
  std::deque<Worker> workers_;
  std::deque<Run> finished_;
  std::uint64_t added_ = 0;
  RunsAhead ahead_;
  unsigned early_exits_ = 0;
};

}  // namespace piccolo::sim
