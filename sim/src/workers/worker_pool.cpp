#include "workers/worker_pool.hpp"

#include <poll.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "piccolo/os/resources.hpp"
#include "piccolo/sim/run_world.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/simulator_limits.hpp"
#include "run/known_failures.hpp"
#include "workers/control_runs.hpp"
#include "workers/worker_signals.hpp"

namespace piccolo::sim {
namespace {

// Time for a worker that hangs to write its record, before it is killed.
constexpr std::chrono::seconds record_time{3};
// A worker without a socket cannot wake the pool when it ends. It is not killed, because the result
// of its run would then depend on timing.
constexpr std::chrono::milliseconds exit_poll_interval{1};
// If this many workers in a row end before they start a run, the pool gives up.
constexpr unsigned early_exits_max = 10;
// A limit can end a worker because of its earlier runs or of other workers, so its run is repeated.
constexpr unsigned kills_max = 3;
constexpr std::chrono::milliseconds sample_interval{20};

void forward_errors(const std::string& errors) {
  if (!errors.empty()) static_cast<void>(std::fwrite(errors.data(), 1, errors.size(), stderr));
}

std::exception_ptr exception_in(const ReplyMessage& reply) {
  if (!reply.threw) return nullptr;
  if (reply.bad_argument) return std::make_exception_ptr(std::invalid_argument(reply.exception));
  if (reply.bad_usage) return std::make_exception_ptr(UsageError(reply.exception));
  return std::make_exception_ptr(std::runtime_error(reply.exception));
}

Duration own_cpu_time() noexcept { return os::cpu_time_of(0).value_or(Duration(0)); }

RunWork within_limits(RunWork work) {
  return [work = std::move(work)](const RunRequest& request, RunWatch& watch) {
    try {
      return with_limits_recognised(work(request, watch));
    } catch (const std::exception& error) {
      auto limit = limit_behind(error);
      if (!limit) throw;
      return unfinished_run(request.seed, std::move(*limit));
    }
  };
}

}  // namespace

RunWork runs_of(const WorldDescription& world, const Scenario& scenario) {
  return [&world, &scenario](const RunRequest& request, RunWatch& watch) {
    const Rerun run = [&](const Scenario& chosen) {
      watch.explain(request.explained);
      watch.begin();
      return run_world(world, chosen, request.seed, &watch, request.reseed);
    };
    const auto run_and_explain = [&](const Scenario& chosen) {
      RunResult result = run(chosen);
      if (request.explained) note_posix_only(result, chosen, run);
      return result;
    };
    if (request.scenario.empty()) return run_and_explain(scenario);
    auto loaded = parse_scenario(request.scenario, "scenario", {&world, 1});
    if (!loaded) throw std::invalid_argument(loaded.error());
    loaded->scenario.programs = scenario.programs;
    return run_and_explain(loaded->scenario);
  };
}

std::size_t RunsAhead::wanted(std::size_t has) const noexcept {
  constexpr Duration batch_time = std::chrono::milliseconds(2);
  constexpr std::int64_t batch_max = 128;
  const std::int64_t fit = batch_time / std::max(average_, Duration(1));
  const auto batch = static_cast<std::size_t>(std::clamp<std::int64_t>(fit, 1, batch_max));
  const std::size_t most = average_ > long_run ? 1 : 2 * batch;
  return 2 * has <= most && has < most ? most - has : 0;
}

WorkerPool::WorkerPool(RunWork work, const PoolOptions& options)
    : work_(within_limits(std::move(work))),
      options_(options),
      cpu_time_at_start_(own_cpu_time()),
      workers_(std::max(options.jobs, 1U)) {
  if (!traps_.traps_all()) options_.fork = false;
}

std::size_t WorkerPool::wanted() const {
  if (!options_.fork) return waiting_.empty() ? 1 : 0;
  std::size_t wanted = 0;
  for (const Worker& worker : workers_) wanted += wanted_by(worker);
  return wanted - std::min(wanted, waiting_.size());
}

void WorkerPool::add(std::uint64_t number, RunRequest request) {
  waiting_.push_back({number, std::move(request), std::nullopt});
}

std::vector<FinishedRun> WorkerPool::wait() {
  if (!options_.fork) {
    run_here();
    return std::exchange(finished_, {});
  }
  assign_runs();
  poll_workers();
  for (Worker& worker : workers_) {
    if (worker.process) serve(worker);
  }
  return std::exchange(finished_, {});
}

bool WorkerPool::idle() const noexcept {
  return waiting_.empty() && finished_.empty() &&
         std::ranges::all_of(workers_, [](const Worker& worker) { return worker.runs.empty(); });
}

Duration WorkerPool::time_used() const noexcept {
  Duration most{0};
  for (const Worker& worker : workers_)
    most = std::max(most, worker.earlier_time + worker.timer.total());
  return most + own_cpu_time() - cpu_time_at_start_;
}

void WorkerPool::drop_waiting() {
  std::erase_if(waiting_, [](const Run& run) { return !run.crash; });
}

std::vector<FinishedRun> WorkerPool::stop() {
  for (Worker& worker : workers_) {
    std::ranges::move(worker.runs, std::back_inserter(waiting_));
    worker.reset();
  }
  for (const Run& run : waiting_) {
    if (run.crash) finish_aborted(run, crashed_run(run.request.seed, *run.crash));
  }
  waiting_.clear();
  return std::exchange(finished_, {});
}

RunResult WorkerPool::run_alone(RunRequest request, const std::function<void()>& on_tick) {
  add(0, std::move(request));
  for (;;) {
    for (FinishedRun& run : wait()) {
      if (run.error) std::rethrow_exception(run.error);
      return std::move(run.result);
    }
    if (on_tick) on_tick();
  }
}

void WorkerPool::run_here() {
  if (waiting_.empty()) return;
  const Run run = std::move(waiting_.front());
  waiting_.pop_front();
  WorkerRecord record;
  RunWatch watch(record);
  try {
    finish(run, work_(run.request, watch));
  } catch (...) {
    finished_.push_back({run.number, {}, std::current_exception()});
  }
}

// ---- sending runs to workers ----

std::size_t WorkerPool::wanted_by(const Worker& worker) const {
  if (worker.is_retired) return 0;
  const std::size_t has = worker.runs.size();
  return options_.ahead ? ahead_.wanted(has) : (has == 0 ? 1 : 0);
}

// The last one stays.
bool WorkerPool::retire(Worker& worker) {
  worker.is_retired = std::ranges::count(workers_, false, &Worker::is_retired) > 1;
  return worker.is_retired;
}

bool WorkerPool::start(Worker& worker) {
  try {
    worker.process.emplace([this](int socket, WorkerRecord& record, RunWatch& watch) {
      for (Worker& other : workers_) {
        if (other.process) other.process->close_descriptors();
      }
      worker_loop(work_, socket, record, watch);
    });
    return true;
  } catch (const std::system_error&) {
    if (!retire(worker)) throw;
    return false;
  }
}

void WorkerPool::assign_runs() {
  for (Worker& worker : workers_) {
    if (waiting_.empty()) return;
    if (worker.given_up) continue;
    const std::size_t count = wanted_by(worker);
    if (count > 0 && (worker.process || start(worker))) give(worker, count);
  }
}

void WorkerPool::give(Worker& worker, std::size_t count) {
  std::string messages;
  for (; count > 0 && !waiting_.empty(); --count) {
    const Run& run = worker.runs.emplace_back(std::move(waiting_.front()));
    waiting_.pop_front();
    append(RequestMessage{run.number, run.crash.has_value(), run.request}, messages);
  }
  worker.process->send(messages);
}

// ---- receiving results ----

void WorkerPool::poll_workers() const {
  std::vector<pollfd> descriptors;
  std::chrono::milliseconds timeout = tick;
  for (const Worker& worker : workers_) {
    if (!worker.process) continue;
    if (worker.process->hung_up()) {
      timeout = exit_poll_interval;
    } else {
      descriptors.push_back({worker.process->socket(), POLLIN, 0});
    }
  }
  // A signal can end the wait early, which does no harm.
  static_cast<void>(
      poll(descriptors.data(), descriptors.size(), static_cast<int>(timeout.count())));
}

void WorkerPool::Worker::measure() {
  const auto now = std::chrono::steady_clock::now();
  if (now - timer.sampled_at() < sample_interval) return;
  if (const auto cpu_time = os::cpu_time_of(process->id()))
    timer.add({now, *cpu_time, os::is_sleeping(process->id())}, process->record());
}

void WorkerPool::serve(Worker& worker) {
  worker.measure();
  // Checked before receiving, so that all messages of a dead process are received.
  const bool dead = worker.process->dead();
  worker.process->receive(worker.received);
  std::string_view rest = worker.received;
  while (auto reply = take_reply(rest)) take(worker, std::move(*reply));
  worker.received.erase(0, worker.received.size() - rest.size());
  if (dead) return handle_exit(worker);
  worker.process->trim_errors();
  stop_if_hung(worker);
}

void WorkerPool::take(Worker& worker, ReplyMessage reply) {
  if (worker.runs.empty() || worker.runs.front().number != reply.run) {
    throw std::runtime_error("a worker process sent the result of an unknown run");
  }
  const Run run = std::move(worker.runs.front());
  worker.runs.pop_front();
  ahead_.learn(reply.took);
  early_exits_ = 0;
  forward_errors(reply.errors);
  if (run.crash) return finish_aborted(run, crashed_run(run.request.seed, *run.crash));
  finished_.push_back({run.number, std::move(reply.result), exception_in(reply)});
}

// ---- workers that ended ----

void WorkerPool::Worker::reset() {
  process.reset();
  received.clear();
  runs.clear();
  given_up.reset();
  earlier_time += std::exchange(timer, {}).total();
}

void WorkerPool::finish_aborted(const Run& run, RunResult result) {
  result = with_limits_recognised(std::move(result));
  if (!is_unfinished(result)) excuse_if_known(result, options_.known);
  finish(run, std::move(result));
}

void WorkerPool::handle_exit(Worker& worker) {
  const auto current =
      std::ranges::find(worker.runs, worker.process->record().run.load(), &Run::number);
  if (current == worker.runs.end()) {
    if (!worker.runs.empty()) handle_early_exit(worker);
  } else {
    early_exits_ = 0;
    Run run = std::move(*current);
    worker.runs.erase(current);
    handle_crash(worker, std::move(run));
  }
  // Another worker gets the remaining runs.
  waiting_.insert(waiting_.begin(), std::move_iterator(worker.runs.begin()),
                  std::move_iterator(worker.runs.end()));
  worker.reset();
}

void WorkerPool::handle_crash(Worker& worker, Run run) {
  WorkerDeath death(*worker.process);
  if (!run.request.explained) death.frames.clear();
  if (worker.given_up) {
    const bool has_finished = *worker.given_up != worker.process->record().since;
    if (run.crash) {
      finish_aborted(run, crashed_run(run.request.seed, *run.crash));
    } else if (has_finished) {  // just before the signal, which ended the next run
      waiting_.push_front(std::move(run));
    } else if (worker.is_slow) {
      finish(run, slow_run(run.request.seed, death, options_.patience));
    } else {
      finish_aborted(run, hanging_run(run.request.seed, death, options_.patience));
    }
    return;
  }
  if (auto limit = limit_behind_status(death.status)) {
    if (run.crash) return finish_aborted(run, crashed_run(run.request.seed, *run.crash));
    if (is_oom_kill(death.status)) retire(worker);
    if (++run.kills < kills_max) return waiting_.push_front(std::move(run));
    return finish(run, unfinished_run(run.request.seed, std::move(*limit)));
  }
  if (run.request.explained && !run.crash) {
    run.crash = std::move(death);
    waiting_.push_front(std::move(run));
    return;
  }
  finish_aborted(run, crashed_run(run.request.seed, death));
}

void WorkerPool::handle_early_exit(const Worker& worker) {
  if (++early_exits_ < early_exits_max) return;
  const RunResult last = crashed_run(0, WorkerDeath(*worker.process));
  throw std::runtime_error(
      "worker processes exit before running a seed: " +
      limit_behind_status(worker.process->status()).value_or(last.violation->detail));
}

void WorkerPool::stop_if_hung(Worker& worker) const {
  const auto now = std::chrono::steady_clock::now();
  if (worker.given_up) {
    if (now - worker.given_up_at > record_time) worker.process->signal(SIGKILL);
    return;
  }
  if (options_.patience <= Duration(0)) return;
  worker.is_slow = options_.ends_slow_runs && worker.timer.is_slow(options_.patience);
  if (!worker.is_slow && !worker.timer.hangs(options_.patience)) return;
  worker.given_up = worker.timer.run();
  worker.given_up_at = now;
  worker.process->signal(worker_quit_signal);
}

}  // namespace piccolo::sim
