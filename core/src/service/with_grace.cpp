#include "piccolo/core/with_grace.hpp"

#include <exception>
#include <new>

#include "piccolo/core/scope.hpp"

namespace piccolo::detail {
namespace {

class GraceOperation;

struct Grace {
  Clock& clock;
  Duration length;
  Scope& scope;
  GraceOperation* waiting = nullptr;
  std::exception_ptr exception = nullptr;
};

struct WaitWithGrace {
  using operation_type = GraceOperation;
  Grace* grace;
};

// Waits for the work. A cancellation only starts the timer.
class GraceOperation final : public Operation, private Timer {
 public:
  explicit GraceOperation(WaitWithGrace description) noexcept : grace_(*description.grace) {}
  ~GraceOperation() {
    grace_.waiting = nullptr;
    if (queued()) grace_.clock.disarm(*this);
    if (pending()) drop();
  }

  bool await_ready() const noexcept { return false; }
  template <class Promise>
  void await_suspend(std::coroutine_handle<Promise> at) noexcept {
    suspend(*at.promise().fiber, at);
    grace_.waiting = this;
    if (fiber_->cancel_requested()) cancel();
  }
  void await_resume() const noexcept {}

  void finish() noexcept { wake(); }
  void cancel() noexcept override {
    if (std::exchange(has_begun_, true)) return;
    try {
      grace_.clock.arm(*this, saturating_add(grace_.clock.now(), grace_.length));
    } catch (const std::bad_alloc&) {
      grace_.scope.cancel();
    }
  }

 private:
  // The request may have been withdrawn, by a scope that has reported its exception.
  void fire() noexcept override {
    has_begun_ = pending() && fiber_->cancel_requested();
    if (has_begun_) grace_.scope.cancel();
  }

  Grace& grace_;
  bool has_begun_ = false;
};

Task<void> work_and_wake(Task<void> work, Grace* grace, Racer* racer) {
  try {
    Fiber* const fiber = co_await this_fiber();
    const Racer::Deputy deputy(racer, *fiber);
    co_await std::move(work);
  } catch (...) {
    grace->exception = std::current_exception();
  }
  grace->waiting->finish();
}

}  // namespace

Task<void> run_with_grace(Clock& clock, Duration grace, Task<void> work) {
  const Fiber* const fiber = co_await this_fiber();
  Scope scope(fiber->executor());
  Grace state{clock, grace, scope};
  scope.spawn(work_and_wake(std::move(work), &state, fiber->racer()));
  const WaitWithGrace wait{&state};
  co_await wait;
  co_await scope.join();
  if (state.exception) std::rethrow_exception(state.exception);
}

}  // namespace piccolo::detail
