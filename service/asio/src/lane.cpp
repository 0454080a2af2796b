#include "piccolo/asio/detail/lane.hpp"

#include <coroutine>
#include <new>

namespace piccolo::bridge::detail {
namespace {

// Suspends the outermost task of a fiber until that is posted.
struct Parked : std::suspend_always {
  using operation_type = Parked;
};

}  // namespace

bool Request::end(std::error_code error, std::size_t value) noexcept {
  error_ = error;
  value_ = value;
  return true;
}

bool Request::try_to_advance() noexcept {
  try {
    return advance(*lane_);
  } catch (const std::bad_alloc&) {
    lane_->operation_.emplace<0>();
    return end(std::errc::not_enough_memory);
  }
}

void Request::abort(std::errc why) noexcept {
  if (lane_ == nullptr) return;
  lane_->is_aborting_ = true;
  const bool has_ended = lane_->requests_.front() == &link_ && lane_->is_busy() && try_to_advance();
  lane_->is_aborting_ = false;
  if (!has_ended || is_canceled(error_)) end(why);
  detach();
  finish(error_, value_);
}

// The next request begins later, because its buffers may be about to be destroyed too.
// NOLINTNEXTLINE(bugprone-exception-escape): emptying a variant does not throw
void Request::detach() noexcept {
  if (lane_ == nullptr) return;
  Lane& lane = *std::exchange(lane_, nullptr);
  if (lane.requests_.front() == &link_) lane.operation_.emplace<0>();
  lane.requests_.erase(link_);
  if (lane.requests_.front() != nullptr && lane.fiber_ != nullptr)
    loop_.env.executor.post(*lane.fiber_);
}

void Lane::add(Request& request) noexcept {
  request.lane_ = this;
  requests_.push(request.link_);
  advance();
}

void Lane::advance() noexcept {
  while (requests_.front() != nullptr && requests_.front()->operation->try_to_advance()) {
    Request& first = *requests_.pop()->operation;
    first.lane_ = nullptr;
    first.finish(first.error_, first.value_);
  }
}

void Lane::cancel(std::errc why) noexcept {
  while (const auto* const first = requests_.front()) first->operation->abort(why);
}

void Lane::release() noexcept {
  cancel();
  if (fiber_ != nullptr) loop_.fibers.destroy(*std::exchange(fiber_, nullptr));
}

void Lane::set_waiter(Operation& operation, Fiber* waiter) noexcept {
  struct Access : Operation {
    static auto member() noexcept { return &Access::fiber_; }

   protected:
    ~Access() = default;
  };
  operation.*Access::member() = waiter;
}

Fiber& Lane::fiber() {
  if (fiber_ == nullptr) fiber_ = &loop_.fibers.spawn(advance_when_woken());
  return *fiber_;
}

Task<void> Lane::advance_when_woken() {
  for (;;) {
    advance();
    co_await Parked();
  }
}

}  // namespace piccolo::bridge::detail
