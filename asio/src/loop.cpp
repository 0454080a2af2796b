#include "piccolo/asio/detail/loop.hpp"

#include <utility>

#include "piccolo/core/with_grace.hpp"
#include "piccolo/core/yield.hpp"

namespace piccolo::bridge::detail {
namespace {

// Then other tasks run, so that handlers which post each other starve nobody.
constexpr unsigned handlers_in_turn = 16;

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
  ~Runner() { loop.runners_.erase(*this); }
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  Changes& changed() noexcept { return run != nullptr ? run->changed : failed; }

  Loop& loop;
  Run* run;
  Changes failed;
  Runner* previous = nullptr;
  Runner* next = nullptr;
};

Loop::Loop(Env& of) : env(of), fibers(of.executor, site_hash("asio")) { fibers.spawn(dispatch()); }

Loop* Loop::current() noexcept { return calling_loop; }

Task<void> Loop::dispatch() {
  for (unsigned called = 0;;) {
    Completion* const first = finished_.front();
    if (first == nullptr || runners_.front() == nullptr || exception_) {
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

void Loop::fail(std::exception_ptr exception) noexcept {
  if (!exception_) exception_ = std::move(exception);
  for (Runner* each = runners_.front(); each != nullptr; each = each->next)
    each->changed().notify();
}

Task<void> Loop::wait_for_end(Runner* runner) {
  while (!exception_ && (runner->run == nullptr || !runner->run->has_ended)) {
    const auto waited = co_await runner->changed().wait();
    if (!waited) co_return;
  }
}

Task<void> Loop::call_handlers(std::shared_ptr<Run> run) {
  Runner runner(*this, run.get());
  co_await wait_for_end(&runner);
  if (run && !run->has_ended && !exception_) run->cancel();
  while (run && !run->has_ended && !exception_)
    co_await with_grace(env.clock, Duration::max(), wait_for_end(&runner));
  if (!exception_) co_return;
  has_work_.notify();
  std::rethrow_exception(std::exchange(exception_, nullptr));
}

// A destructor can post again.
void Loop::clear() noexcept {
  for (;;) {
    const Completion* const first =
        pending_.front() != nullptr ? pending_.front() : finished_.front();
    if (first == nullptr) break;
    delete first;
  }
}

}  // namespace piccolo::bridge::detail
