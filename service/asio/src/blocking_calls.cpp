#include "blocking_calls.hpp"

#include <memory>
#include <utility>

#include "piccolo/core/changes.hpp"
#include "piccolo/core/detail/workers.hpp"

namespace piccolo::bridge::detail {

BlockingCalls::BlockingCalls(std::function<void()> block, std::function<void()> interrupt)
    : block_(std::move(block)), interrupt_(std::move(interrupt)), thread_([this] { serve(); }) {}

BlockingCalls::~BlockingCalls() {
  {
    const std::scoped_lock lock(mutex_);
    is_ending_ = true;
  }
  asked_.notify_one();
  interrupt_();
  thread_.join();
}

Task<void> BlockingCalls::call(Env& env) {
  const auto returned = std::make_shared<Changes>();
  {
    const std::scoped_lock lock(mutex_);
    wake_caller_ = env.workers->waker_of(returned);
  }
  asked_.notify_one();
  co_await returned->wait();
  if (exception_) std::rethrow_exception(std::exchange(exception_, nullptr));
}

void BlockingCalls::serve() {
  for (;;) {
    std::unique_lock lock(mutex_);
    asked_.wait(lock, [this] { return is_ending_ || wake_caller_ != nullptr; });
    if (is_ending_) return;
    const std::function<void()> wake_caller = std::exchange(wake_caller_, nullptr);
    lock.unlock();
    try {
      block_();
    } catch (...) {
      exception_ = std::current_exception();
    }
    wake_caller();
  }
}

}  // namespace piccolo::bridge::detail
