#include "workers/runner.hpp"

#include <poll.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <memory>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "piccolo/os/coverage.hpp"
#include "piccolo/os/disk_cache.hpp"
#include "piccolo/os/resources.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/simulator_limits.hpp"
#include "run/check_names.hpp"
#include "run/known_failures.hpp"
#include "run/world_extension.hpp"
#include "secrets/masking.hpp"
#include "workers/worker_signals.hpp"

namespace piccolo::sim {
namespace {

// Time for a worker that hangs to write its record, before it is killed.
constexpr std::chrono::seconds record_time{3};
// A worker without a socket cannot wake the runner when it ends. It is not killed, because the
// result of its run would then depend on timing.
constexpr std::chrono::milliseconds exit_poll_interval{1};
// If this many workers in a row end before they start a run, the runner gives up.
constexpr unsigned early_exits_max = 10;
// A limit can end a worker because of its earlier runs or of other workers, so its run is repeated.
constexpr unsigned kills_max = 3;
constexpr std::chrono::milliseconds sample_interval{20};

void forward_errors(const std::string& errors) {
  const std::string safe = without_secrets(os::without_repeated_coverage_warning(errors));
  if (!safe.empty()) static_cast<void>(std::fwrite(safe.data(), 1, safe.size(), stderr));
}

std::exception_ptr exception_in(const ReplyMessage& reply) {
  if (!reply.threw) return nullptr;
  if (reply.bad_argument) return std::make_exception_ptr(std::invalid_argument(reply.exception));
  if (reply.bad_usage) return std::make_exception_ptr(UsageError(reply.exception));
  return std::make_exception_ptr(std::runtime_error(reply.exception));
}

Duration own_cpu_time() noexcept { return os::cpu_time_of(0).value_or(Duration(0)); }

// All workers together leave half of the machine's memory.
CheckpointLimits checkpoint_limits(const WorldDescription& world, const RunnerOptions& options) {
  if (options.checkpoints) return *options.checkpoints;
  if (!os::are_caches_on()) return {};
  return {.bytes = os::shared_memory_limit().bytes / 2 / std::max(options.jobs, 1U),
          .events = policy_of(world).checkpoint_events};
}

}  // namespace

std::size_t RunsAhead::wanted(std::size_t has) const noexcept {
  constexpr Duration batch_time = std::chrono::milliseconds(2);
  constexpr std::int64_t batch_max = 128;
  const std::int64_t fit = batch_time / std::max(average_, Duration(1));
  const auto batch = static_cast<std::size_t>(std::clamp<std::int64_t>(fit, 1, batch_max));
  const std::size_t most = average_ > long_run ? 1 : 2 * batch;
  return 2 * has <= most && has < most ? most - has : 0;
}

Runner::Runner(const RunSubject& subject, const RunnerOptions& options)
    : subject_(subject),
      checkpoints_(checkpoint_limits(subject.world, options)),
      options_(options),
      cpu_time_at_start_(own_cpu_time()),
      workers_(std::max(options.jobs, 1U)) {
  if (!traps_.traps_all()) options_.fork = false;
}

std::size_t Runner::wanted() const {
  if (!options_.fork) return waiting_.empty() ? 1 : 0;
  std::size_t wanted = 0;
  for (const Worker& worker : workers_) wanted += wanted_by(worker);
  return wanted - std::min(wanted, waiting_.size());
}

void Runner::add(RunRequest request, Receiver receiver, std::uint64_t family) {
  waiting_.push_back({added_++, std::move(request), std::move(receiver), family});
}

void Runner::wait() {
  if (options_.fork) {
    assign_runs();
    poll_workers();
    for (Worker& worker : workers_) {
      if (worker.process) serve(worker);
    }
  } else {
    run_here();
  }
  call_receivers();
}

void Runner::call_receivers() {
  while (!finished_.empty()) {
    Run run = std::move(finished_.front());
    finished_.pop_front();
    run.receiver(std::move(run.reply));
  }
}

bool Runner::idle() const noexcept {
  return waiting_.empty() && finished_.empty() &&
         std::ranges::all_of(workers_, [](const Worker& worker) { return worker.runs.empty(); });
}

Duration Runner::time_used() const noexcept {
  Duration most{0};
  for (const Worker& worker : workers_)
    most = std::max(most, worker.earlier_time + worker.timer.total());
  return most + own_cpu_time() - cpu_time_at_start_;
}

void Runner::drop_waiting() {
  std::erase_if(waiting_, [](const Run& run) { return !run.crash; });
}

void Runner::stop() {
  for (Worker& worker : workers_) {
    std::ranges::move(worker.runs, std::back_inserter(waiting_));
    worker.reset();
  }
  for (Run& run : waiting_) {
    if (run.crash) finish_crashed(run);
  }
  waiting_.clear();
  call_receivers();
}

std::optional<RunReply> Runner::run_while(RunRequest request,
                                          const std::function<bool()>& goes_on) {
  const auto reply = std::make_shared<std::optional<RunReply>>();
  waiting_.push_front(
      {added_++, std::move(request), [reply](RunReply own) { *reply = std::move(own); }});
  for (wait(); !*reply; wait()) {
    if (!goes_on()) return std::nullopt;
  }
  if ((*reply)->error) std::rethrow_exception((*reply)->error);
  return std::move(*reply);
}

void Runner::run_here() {
  if (waiting_.empty()) return;
  Run& run = finished_.emplace_back(std::move(waiting_.front()));
  waiting_.pop_front();
  WorkerRecord record;
  RunWatch watch(record);
  try {
    run.reply = perform(run.request, subject_, {watch});
  } catch (...) {
    run.reply.error = std::current_exception();
  }
}

// ---- sending runs to workers ----

std::size_t Runner::wanted_by(const Worker& worker) const {
  if (worker.is_retired) return 0;
  const std::size_t has = worker.runs.size();
  return options_.ahead ? ahead_.wanted(has) : (has == 0 ? 1 : 0);
}

// The last one stays.
bool Runner::retire(Worker& worker) {
  worker.is_retired = std::ranges::count(workers_, false, &Worker::is_retired) > 1;
  return worker.is_retired;
}

bool Runner::start(Worker& worker) {
  try {
    worker.process.emplace([this](int socket, WorkerRecord& record, RunWatch& watch) {
      for (Worker& other : workers_) {
        if (other.process) other.process->close_descriptors();
      }
      worker_loop(subject_, checkpoints_, socket, record, watch);
    });
    return true;
  } catch (const std::system_error&) {
    if (!retire(worker)) throw;
    return false;
  }
}

void Runner::assign_runs() {
  for (Worker& worker : workers_) {
    if (waiting_.empty()) return;
    if (worker.given_up) continue;
    const std::size_t count = wanted_by(worker);
    if (count > 0 && (worker.process || start(worker))) give(worker, count);
  }
}

// One of its own family, or else of a family that no other worker has.
std::deque<Runner::Run>::iterator Runner::next_for(const Worker& worker) {
  if (waiting_.front().family == 0) return waiting_.begin();
  auto found = std::ranges::find(waiting_, worker.family, &Run::family);
  if (found != waiting_.end()) return found;
  found = std::ranges::find_if(waiting_, [this](const Run& run) {
    return std::ranges::count(workers_, run.family, &Worker::family) == 0;
  });
  return found != waiting_.end() ? found : waiting_.begin();
}

void Runner::give(Worker& worker, std::size_t count) {
  std::string messages;
  for (; count > 0 && !waiting_.empty(); --count) {
    const auto next = next_for(worker);
    Run& run = worker.runs.emplace_back(std::move(*next));
    waiting_.erase(next);
    run.reply = {};
    worker.family = run.family;
    append(RequestMessage{run.number, run.crash.has_value(), run.request}, messages);
  }
  worker.process->send(messages);
}

// ---- receiving results ----

void Runner::poll_workers() const {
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

void Runner::Worker::measure() {
  const auto now = std::chrono::steady_clock::now();
  if (now - timer.sampled_at() < sample_interval) return;
  if (const auto cpu_time = process->cpu_time())
    timer.add({now, *cpu_time, process->is_sleeping()}, process->record());
}

void Runner::serve(Worker& worker) {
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

void Runner::take(Worker& worker, ReplyMessage message) {
  if (worker.runs.empty() || worker.runs.front().number != message.run) {
    throw std::runtime_error("a worker process sent the result of an unknown run");
  }
  std::vector<PrintedLine>& log = worker.runs.front().reply.log;
  std::ranges::move(message.reply.log, std::back_inserter(log));
  if (message.is_log_line) return;
  message.reply.log = std::move(log);
  Run run = std::move(worker.runs.front());
  worker.runs.pop_front();
  ahead_.learn(message.took);
  early_exits_ = 0;
  if (subject_.scenario.control == Scenario::Control::none) forward_errors(message.errors);
  if (run.crash) return finish_crashed(run);
  run.reply = std::move(message.reply);
  run.reply.error = exception_in(message);
  publish_check_names(subject_.scenario, run.reply.result);
  finished_.push_back(std::move(run));
}

// ---- workers that ended ----

void Runner::Worker::reset() {
  process.reset();
  received.clear();
  runs.clear();
  given_up.reset();
  earlier_time += std::exchange(timer, {}).total();
}

void Runner::finish(Run& run, RunResult result) {
  result = with_limits_recognised(std::move(result));
  if (!is_unfinished(result)) excuse_if_known(result, subject_.scenario.known);
  try {
    check_inputs_of(result);
  } catch (const std::system_error&) {
    run.reply.error = std::current_exception();
  }
  run.reply.result = std::move(result);
  finished_.push_back(std::move(run));
}

void Runner::finish_crashed(Run& run) { finish(run, crashed_run(run.request.seed, *run.crash)); }

void Runner::handle_exit(Worker& worker) {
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

void Runner::handle_crash(Worker& worker, Run run) {
  WorkerDeath death(*worker.process);
  if (!run.request.wants.explanation) death.frames.clear();
  if (worker.given_up) {
    const bool has_finished = *worker.given_up != worker.process->record().since;
    if (run.crash) {
      finish_crashed(run);
    } else if (has_finished) {  // just before the signal, which ended the next run
      waiting_.push_front(std::move(run));
    } else if (worker.is_slow) {
      finish(run, slow_run(run.request.seed, death, options_.patience));
    } else {
      finish(run, hanging_run(run.request.seed, death, options_.patience));
    }
    return;
  }
  if (auto limit = limit_behind_status(death.status)) {
    if (run.crash) return finish_crashed(run);
    // Checkpoints are the first to go.
    if (!run.request.checkpoints.empty()) {
      run.request.checkpoints.clear();
      checkpoints_ = {};
      return waiting_.push_front(std::move(run));
    }
    if (is_oom_kill(death.status)) retire(worker);
    if (++run.kills < kills_max) return waiting_.push_front(std::move(run));
    return finish(run, unfinished_run(run.request.seed, std::move(*limit)));
  }
  if (run.request.wants.explanation && !run.crash) {
    run.crash = std::move(death);
    waiting_.push_front(std::move(run));
    return;
  }
  finish(run, crashed_run(run.request.seed, death));
}

void Runner::handle_early_exit(const Worker& worker) {
  if (++early_exits_ < early_exits_max) return;
  const RunResult last = crashed_run(0, WorkerDeath(*worker.process));
  throw std::runtime_error(
      "worker processes exit before running a seed: " +
      limit_behind_status(worker.process->status()).value_or(last.violation->detail));
}

void Runner::stop_if_hung(Worker& worker) const {
  const auto now = std::chrono::steady_clock::now();
  if (worker.given_up) {
    if (now - worker.given_up_at > record_time) worker.process->kill();
    return;
  }
  if (options_.patience <= Duration(0)) return;
  if (worker.timer.has_taken(options_.patience / 2)) worker.process->ask_for_busy_thread();
  worker.is_slow = options_.ends_slow_runs && worker.timer.is_slow(options_.patience);
  if (!worker.is_slow && !worker.timer.hangs(options_.patience)) return;
  worker.given_up = worker.timer.run();
  worker.given_up_at = now;
  worker.process->signal(worker_quit_signal);
}

}  // namespace piccolo::sim
