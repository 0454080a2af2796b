#include "loop.hpp"

#include <memory>
#include <utility>

#include "boost_asio.hpp"
#include "piccolo/core/detail/thread_role.hpp"

namespace piccolo::real {
namespace {

// The maximum number of resumptions before sockets and timers are checked, and of handlers that run
// then. One handler causes about three resumptions, so the number of ready fibers still decreases.
// Fibers therefore run while their data is in the cache, and few frames exist at a time.
constexpr std::uint64_t resumptions_in_turn = 32;
constexpr int handlers_in_turn = 8;

// The task may refer to the captures of the program, so it is destroyed first.
struct StartedProgram {
  StartedProgram(Env& env, RealWorld::Program from)
      : program(std::move(from)), task(program(env)) {}

  RealWorld::Program program;
  Task<void> task;
};

Task<void> run_program(std::unique_ptr<StartedProgram> started) {
  co_await std::move(started->task);
}

}  // namespace

Loop::Loop(const std::string& name, const RealOptions& options, const LogSink& sink,
           PortTable& ports, Resolver& resolver, DataFolder* folder, WorkerPool& pool,
           std::uint64_t seed)
    : executor_(ReadyOrder::fifo, seed),
      io_(executor_),
      work_(io_.get_executor()),
      clock_(io_),
      network_(io_, clock_, ports, resolver),
      storage_(io_, folder),
      random_(seed),
      logger_(name, options.log_level, sink, clock_),
      failures_(logger_, clock_),
      slow_tasks_(executor_, logger_, clock_, options.slow_task_time),
      workers_(io_, pool),
      env_{executor_, network_, storage_,   clock_,   random_,
           logger_,   Probes(), &failures_, &workers_} {}

void Loop::start(RealWorld::Program program) {
  {
    const std::lock_guard lock(mutex_);
    inbox_.programs.push_back(std::move(program));
  }
  wake();
}

void Loop::cancel() {
  {
    const std::lock_guard lock(mutex_);
    inbox_.cancel = true;
  }
  wake();
}

void Loop::halt() {
  {
    const std::lock_guard lock(mutex_);
    inbox_.halt = true;
  }
  wake();
}

void Loop::reset() noexcept {
  const std::lock_guard lock(mutex_);
  inbox_.cancel = inbox_.halt = false;
  canceled_ = halted_ = false;
}

void Loop::wake() {
  boost::asio::post(io_, [this] { take_inbox(); });
}

void Loop::take_inbox() {
  std::vector<RealWorld::Program> programs;
  {
    const std::lock_guard lock(mutex_);
    if (programs_ == nullptr) return;  // a late call of `wake`, between two runs
    programs.swap(inbox_.programs);
    canceled_ = canceled_ || inbox_.cancel;
    halted_ = halted_ || inbox_.halt;
  }
  for (auto& program : programs)
    programs_->spawn(run_program(std::make_unique<StartedProgram>(env_, std::move(program))));
  executor_.set_stopping(canceled_);
  if (canceled_) programs_->cancel();
}

bool Loop::finished(Until until) {
  if (halted_) return true;
  if (!programs_->empty()) return false;
  if (until == Until::canceled && !canceled_ && programs_->exception() == nullptr) return false;
  const std::lock_guard lock(mutex_);
  return inbox_.programs.empty();
}

void Loop::turn(Until until) {
  slow_tasks_.run(resumptions_in_turn);
  if (!executor_.idle()) {
    for (int handled = 0; handled < handlers_in_turn; ++handled) {
      if (io_.poll_one() == 0) break;
    }
  } else if (!finished(until)) {
    // One handler wakes at most a few fibers, which then run while their data is still in the
    // cache. Other handlers that are ready stay in the queue; running them later costs no system
    // call.
    io_.run_one();
  }
}

std::exception_ptr Loop::run(Until until) noexcept {
  const detail::ThreadRole role(executor_, detail::ThreadRole::Kind::loop);
  Scope programs(executor_);
  programs_ = &programs;
  std::exception_ptr exception;
  try {
    take_inbox();
    while (!finished(until)) turn(until);
  } catch (...) {
    exception = std::current_exception();
  }
  if (!exception) exception = programs.exception();
  programs_ = nullptr;
  return exception;  // the scope destroys all programs that have not ended
}

bool Loop::is_asked_to_halt() {
  const std::lock_guard lock(mutex_);
  return inbox_.halt;
}

void Loop::finish_closes(bool may_wait) noexcept {
  const detail::ThreadRole role(executor_, detail::ThreadRole::Kind::loop);
  try {
    while (may_wait && !is_asked_to_halt() && !closers_.may_exit()) {
      if (executor_.idle()) {
        io_.run_one();
      } else {
        slow_tasks_.run(resumptions_in_turn);
        io_.poll_one();
      }
    }
  } catch (...) {  // NOLINT(bugprone-empty-catch): no memory, so the streams are closed at once
  }
  closers_.clear();
}

}  // namespace piccolo::real
