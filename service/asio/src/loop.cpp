#include "piccolo/asio/detail/loop.hpp"

#include <fmt/format.h>

#include <chrono>
#include <climits>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include "blocking_calls.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/core/yield.hpp"

namespace piccolo::bridge::detail {
namespace {

// Then other tasks run, so that handlers which post each other starve nobody.
constexpr unsigned handlers_in_turn = 16;
constexpr unsigned calls_before_cancel_max = 4096;
// A coroutine that catches its cancellation has this time to clean up. Then it is canceled again
// and again, until it ends.
constexpr Duration clean_up_time = std::chrono::seconds(2);
constexpr Duration cancel_interval = std::chrono::milliseconds(10);

constinit thread_local Loop* calling_loop = nullptr;

class TaskExceptions final : public std::error_category {
 public:
  const char* name() const noexcept override { return "piccolo.bridge"; }
  std::string message(int /*number*/) const override {
    return "the task of `async_run` threw an exception";
  }
};

const std::error_category& task_exceptions() noexcept {
  static const TaskExceptions category;
  return category;
}

class Cancellations final : public Completion {
 public:
  Cancellations(Loop& loop, std::vector<std::shared_ptr<Run>> runs) noexcept
      : Completion(loop), runs_(std::move(runs)) {}
  void complete() override {
    const std::vector<std::shared_ptr<Run>> runs = std::move(runs_);
    delete this;
    for (const std::shared_ptr<Run>& each : runs) {
      if (!each->has_ended) each->cancel();
    }
  }

 private:
  std::vector<std::shared_ptr<Run>> runs_;
};

std::exception_ptr refusal(std::string_view action, std::string_view cure) {
  return std::make_exception_ptr(std::logic_error(fmt::format(
      "code on a piccolo::bridge::Context cannot {}: {}, or make it a `posix::function_node`",
      action, cure)));
}

}  // namespace

Canceler::Canceler(Completion& of) noexcept : completion_(&of) { of.canceler_ = this; }

Canceler::~Canceler() {
  if (completion_ != nullptr) completion_->canceler_ = nullptr;
}

void Canceler::cancel() noexcept {
  if (completion_ != nullptr) completion_->cancel();
}

Completion::Completion(Loop& loop) noexcept : loop_(loop) {
  loop_.check_thread();
  loop_.pending_.push(*this);
  loop_.hold_work();
}

Completion::~Completion() {
  if (canceler_ != nullptr) canceler_->completion_ = nullptr;
  (is_finished_ ? loop_.finished_ : loop_.pending_).erase(*this);
}

void Completion::finish(std::error_code result, std::size_t number) noexcept {
  error_ = result;
  value_ = number;
  is_finished_ = true;
  loop_.pending_.erase(*this);
  loop_.finished_.push(*this);
  loop_.has_work_.notify();
}

IoObject::IoObject(Loop& in) noexcept : loop(in) { loop.objects_.push(*this); }

IoObject::~IoObject() {
  if (!is_released_) loop.objects_.erase(*this);
}

// Handlers are only called while there is one, so that their exceptions reach a task.
struct Loop::Runner {
  Runner(Loop& in, Run* of) noexcept : loop(in), run(of) {
    loop.runners_.push(*this);
    loop.has_work_.notify();
  }
  // If its task is destroyed, the coroutine must not outlive what it refers to.
  ~Runner() {
    loop.runners_.erase(*this);
    if (ends_without_work && --loop.finite_runners_ == 0) loop.hold_work();
    resume_handlers();
    if (run != nullptr && !run->has_ended) loop.clear();
  }
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  void resume_handlers() noexcept {
    if (loop.failing_ == this) loop.failing_ = nullptr;
    loop.wake();
  }
  void end_without_work() noexcept {
    if (!std::exchange(ends_without_work, true)) ++loop.finite_runners_;
    loop.wake();
  }
  bool has_ended() const noexcept {
    if (loop.is_stopped()) return true;
    return run != nullptr ? run->has_ended : ends_without_work && !loop.has_work();
  }
  Changes& changed() noexcept { return run != nullptr ? run->changed : failed; }

  Loop& loop;
  Run* run;
  const Fiber* fiber = nullptr;
  bool ends_without_work = false;
  bool is_ending = false;           // it waits for its canceled coroutine
  std::optional<bool> is_signaled;  // known once all are canceled
  std::exception_ptr exception;
  Changes failed;
  Runner* previous = nullptr;
  Runner* next = nullptr;
};

Loop::Loop(Env& of) : env(of), fibers(of.executor, site_hash("asio")) { fibers.spawn(dispatch()); }

Loop::~Loop() = default;

Loop* Loop::current() noexcept { return calling_loop; }

void Loop::check_thread() const noexcept {
  PICCOLO_ASSERT(std::this_thread::get_id() == owner_,
                 "another thread used a piccolo::bridge::Context: use `offload` or an `Inbox`, or "
                 "make this code a `posix::function_node`");
}

void Loop::hold_work() noexcept {
  if (!std::exchange(counts_as_work_, true)) count_as_work(true);
}

Task<void> Loop::dispatch() {
  for (unsigned called = 0;;) {
    Completion* const first = next_handler();
    if (first == nullptr) {
      become_idle();
      co_await has_work_.wait();
      called = 0;
      continue;
    }
    calling_loop = this;
    call(*first);
    calling_loop = nullptr;
    // A simulation notices a busy loop by the number of resumptions.
    const bool may_spin = simulated_clock != nullptr && called > handlers_in_turn;
    if (++called % handlers_in_turn != 0 && !may_spin) continue;
    if (allows_reactor()) notice_reactor();  // a busy loop may never become idle
    co_await yield();
  }
}

// Asio forgets a cancellation that comes between two steps of an operation. So cancellations wait
// until no handler is ready.
Completion* Loop::next_handler() {
  if (runners_.front() == nullptr || is_stopped() || failing_ != nullptr) return nullptr;
  if (to_cancel_.empty()) return finished_.front();
  if (finished_.front() == nullptr) {
    for (IoObject* each = objects_.front(); each != nullptr; each = each->next) each->collect();
  }
  if (finished_.front() != nullptr && ++calls_before_cancel_ < calls_before_cancel_max)
    return finished_.front();
  calls_before_cancel_ = 0;
  return new Cancellations(*this, std::exchange(to_cancel_, {}));
}

// Asio creates its reactor for the first object that the bridge does not replace.
void Loop::notice_reactor() {
  if (has_noticed_reactor_ || !has_reactor()) return;
  has_noticed_reactor_ = true;
  if (allows_reactor()) {
    fibers.spawn(watch_reactor());
    return;
  }
  has_refused_ = true;
  fail(
      refusal("use a descriptor, pipe, serial port or file of Asio, nor a socket or timer that "
              "was compiled without the bridge",
              "use only sockets and timers, from targets that link piccolo::asio"));
}

// The reactor reuses its records of events, so it must not run again before all have been handled.
Task<void> Loop::watch_reactor() {
  try {
    reactor_thread_ = std::make_unique<BlockingCalls>([this] { wait_for_reactor(); },
                                                      [this] { interrupt_reactor(); });
    for (;;) {
      co_await reactor_thread_->call(env);
      std::shared_ptr<void> done(this, [](Loop* loop) { loop->reactor_served_.notify(); });
      post_reactor_events(done);
      const std::weak_ptr<void> events = std::exchange(done, nullptr);
      if (!events.expired()) co_await reactor_served_.wait();
    }
  } catch (...) {
    fail(std::current_exception());
  }
}

// A call of `stop` looks like a lack of work. So the loop counts as work unless a task waits for
// that.
void Loop::become_idle() {
  notice_reactor();
  const bool counts = finite_runners_ == 0 || pending_.front() != nullptr ||
                      finished_.front() != nullptr || is_stopped();
  if (std::exchange(counts_as_work_, counts) != counts) count_as_work(counts);
  if (has_work() && !is_stopped()) return;
  for (Runner* each = runners_.front(); each != nullptr; each = each->next) {
    if (each->has_ended()) each->changed().notify();
  }
}

void Loop::refuse(std::string_view action, std::string_view cure) {
  const std::exception_ptr exception = refusal(action, cure);
  fail(exception);
  has_refused_ = true;
  std::rethrow_exception(exception);
}

void Loop::refuse_blocking(std::string_view operation) {
  refuse(fmt::format("block in `{}`", operation), fmt::format("use `async_{}`", operation));
}

std::error_code Loop::store_exception() {
  constexpr std::size_t stored_max = 256;
  last_stored_ = last_stored_ % INT_MAX + 1;
  if (runner_without_coroutine() != nullptr) {
    fail(std::current_exception());
    return {-1, task_exceptions()};
  }
  if (stored_.size() == stored_max) stored_.pop_front();
  stored_.emplace_back(last_stored_, std::current_exception());
  try {
    throw;
  } catch (const std::exception& error) {
    env.log.error("The task of `async_run` threw: {}", error.what());
  } catch (...) {
    env.log.error("The task of `async_run` threw something that is not a std::exception");
  }
  return {last_stored_, task_exceptions()};
}

void Loop::rethrow_if_stored(const std::error_code& error) {
  for (auto& [number, exception] : stored_) {
    if (exception && error == std::error_code(number, task_exceptions()))
      std::rethrow_exception(std::exchange(exception, nullptr));
  }
}

void Loop::rethrow_if_ignored() {
  if (runners_.front() != nullptr) return;
  for (auto& [number, exception] : stored_) {
    if (exception) std::rethrow_exception(std::exchange(exception, nullptr));
  }
}

Loop::Runner* Loop::runner_without_coroutine() const noexcept {
  Runner* each = runners_.front();
  while (each != nullptr && each->run != nullptr) each = each->next;
  return each;
}

// The exception cannot be traced to a coroutine, so a runner without one is the best to take it.
void Loop::fail(std::exception_ptr exception) noexcept {
  Runner* chosen = runner_without_coroutine();
  if (chosen == nullptr) chosen = runners_.front();
  std::exception_ptr& kept = chosen != nullptr ? chosen->exception : exception_;
  if (!kept) kept = std::move(exception);
  if (chosen == nullptr || chosen->is_ending) return;
  failing_ = chosen;
  chosen->changed().notify();
}

Task<void> Loop::wait_for_end(Runner* runner, bool ends_at_exception) {
  while (!(ends_at_exception && runner->exception) && !runner->has_ended()) {
    const auto waited = co_await runner->changed().wait();
    if (!waited) co_return;
  }
}

// A node learns of its stop by the cancellation of all its tasks.
void Loop::signal_stop() noexcept {
  for (const Runner* each = runners_.front(); each != nullptr; each = each->next) {
    if (!each->fiber->cancel_requested()) return;
  }
  bool is_told = false;
  for (IoObject* each = objects_.front(); each != nullptr; each = each->next)
    is_told |= each->signal_stop();
  for (Runner* each = runners_.front(); each != nullptr; each = each->next) {
    each->is_signaled = is_told;
    if (is_told) each->end_without_work();
  }
}

// Waits until the canceled coroutine has ended.
Task<void> Loop::repeat_cancellation(Runner* runner, std::shared_ptr<Run> run) {
  {
    const Executor::Draining draining(env.executor);  // the program has not chosen this time
    co_await with_timeout(env.clock, clean_up_time, wait_for_end(runner, false));
  }
  if (runner->has_ended()) co_return;
  env.log.log(std::exchange(has_repeated_cancellation_, true) ? LogLevel::debug : LogLevel::warn,
              "A coroutine of Asio is still running {} after its cancellation; canceling it again",
              in_words(clean_up_time));
  while (!runner->has_ended()) {
    to_cancel_.push_back(run);
    wake();
    co_await with_timeout(env.clock, cancel_interval, wait_for_end(runner, false));
  }
}

Task<void> Loop::call_handlers(std::shared_ptr<Run> run, bool ends_without_work) {
  Runner runner(*this, run.get());
  runner.fiber = co_await this_fiber();
  if (ends_without_work) runner.end_without_work();
  runner.exception = std::exchange(exception_, nullptr);
  co_await wait_for_end(&runner, true);
  if (!runner.has_ended() && !runner.exception && !runner.is_signaled) signal_stop();
  if (runner.is_signaled == true)
    co_await with_grace(env.clock, Duration::max(), wait_for_end(&runner, true));
  // After a refusal, the coroutine may wait for an operation that no longer exists.
  if (run && !runner.has_ended() && !(runner.exception && has_refused_)) {
    runner.is_ending = true;
    to_cancel_.push_back(run);
    runner.resume_handlers();
    co_await with_grace(env.clock, Duration::max(), repeat_cancellation(&runner, run));
  }
  if (runner.exception) std::rethrow_exception(runner.exception);
}

// A destructor can post again.
void Loop::clear() noexcept {
  if (std::exchange(is_clearing_, true)) return;
  for (;;) {
    const Completion* const first =
        pending_.front() != nullptr ? pending_.front() : finished_.front();
    if (first == nullptr) break;
    delete first;
  }
  for (const Runner* each = runners_.front(); each != nullptr; each = each->next) {
    if (each->run == nullptr) continue;
    each->run->has_ended = true;
    each->run->changed.notify();
  }
  is_clearing_ = false;
  wake();
}

void Loop::close() noexcept {
  if (reactor_thread_) {
    reactor_thread_.reset();
    post_reactor_events(nullptr);  // so that `clear` destroys them while the reactor exists
  }
  clear();
}

void Loop::shut_down() noexcept {
  clear();
  while (IoObject* const first = objects_.pop()) {
    first->is_released_ = true;
    first->release();
  }
  fibers.clear();
}

}  // namespace piccolo::bridge::detail
