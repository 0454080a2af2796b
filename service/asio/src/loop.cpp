#include "piccolo/asio/detail/loop.hpp"

#include <chrono>
#include <utility>

#include "piccolo/core/with_grace.hpp"
#include "piccolo/core/yield.hpp"

namespace piccolo::bridge::detail {
namespace {

// Then other tasks run, so that handlers which post each other starve nobody.
constexpr unsigned handlers_in_turn = 16;
constexpr Duration cancel_interval = std::chrono::milliseconds(10);

constinit thread_local Loop* calling_loop = nullptr;

}  // namespace

Canceler::Canceler(Completion& of) noexcept : completion_(&of) { of.canceler_ = this; }

Canceler::~Canceler() {
  if (completion_ != nullptr) completion_->canceler_ = nullptr;
}

void Canceler::cancel() noexcept {
  if (completion_ != nullptr) completion_->cancel();
}

Completion::Completion(Loop& loop) noexcept : loop_(loop) { loop_.pending_.push(*this); }

Completion::~Completion() {
  if (canceler_ != nullptr) canceler_->completion_ = nullptr;
  (is_finished_ ? loop_.finished_ : loop_.pending_).erase(*this);
}

void Completion::finish(std::error_code result, std::size_t transferred) noexcept {
  error_ = result;
  bytes_ = transferred;
  is_finished_ = true;
  loop_.pending_.erase(*this);
  loop_.finished_.push(*this);
  loop_.has_work_.notify();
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
    if (run != nullptr && !run->has_ended) loop.clear();
  }
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  bool has_ended() const noexcept { return run != nullptr && run->has_ended; }
  Changes& changed() noexcept { return run != nullptr ? run->changed : failed; }

  Loop& loop;
  Run* run;
  std::exception_ptr exception;
  Changes failed;
  Runner* previous = nullptr;
  Runner* next = nullptr;
};

Loop::Loop(Env& of) : env(of), fibers(of.executor, site_hash("asio")) { fibers.spawn(dispatch()); }

Loop* Loop::current() noexcept { return calling_loop; }

Task<void> Loop::dispatch() {
  for (unsigned called = 0;;) {
    Completion* const first = finished_.front();
    if (first == nullptr || runners_.front() == nullptr) {
      co_await has_work_.wait();
      called = 0;
      continue;
    }
    calling_loop = this;
    try {
      first->complete();
    } catch (...) {
      fail(std::current_exception());
    }
    calling_loop = nullptr;
    if (++called % handlers_in_turn == 0) co_await yield();
  }
}

// The exception cannot be traced to a coroutine, so a runner without one is the best to take it.
void Loop::fail(std::exception_ptr exception) noexcept {
  Runner* chosen = runners_.front();
  for (Runner* each = chosen; each != nullptr; each = each->next) {
    if (each->run == nullptr) chosen = each;
  }
  std::exception_ptr& kept = chosen != nullptr ? chosen->exception : exception_;
  if (!kept) kept = std::move(exception);
  if (chosen != nullptr) chosen->changed().notify();
}

Task<void> Loop::wait_for_end(Runner* runner, bool ends_at_exception) {
  while (!(ends_at_exception && runner->exception) && !runner->has_ended()) {
    const auto waited = co_await runner->changed().wait();
    if (!waited) co_return;
  }
}

// Asio forgets a cancellation that comes between two steps of an operation, so it is repeated.
Task<void> Loop::call_handlers(std::shared_ptr<Run> run) {
  Runner runner(*this, run.get());
  runner.exception = std::exchange(exception_, nullptr);
  co_await wait_for_end(&runner, true);
  while (run && !run->has_ended) {
    run->cancel();
    Task<Result<void>> wait =
        with_timeout(env.clock, cancel_interval, wait_for_end(&runner, false));
    co_await with_grace(env.clock, Duration::max(), std::move(wait));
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
}

}  // namespace piccolo::bridge::detail
