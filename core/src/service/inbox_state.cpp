#include "piccolo/core/detail/inbox_state.hpp"

#include <condition_variable>
#include <memory>
#include <utility>

#include "piccolo/core/detail/paused_work.hpp"
#include "piccolo/core/detail/thread_role.hpp"
#include "piccolo/core/detail/workers.hpp"
#include "piccolo/core/yield.hpp"

namespace piccolo::detail {

// A place in the line of senders or receivers. It is left under the lock, so nobody wakes a loop
// that is gone.
class InboxState::Waiting {
 public:
  Waiting(InboxState& inbox, Side side) : inbox_(inbox), side_(side) {
    const std::scoped_lock lock(inbox_.mutex_);
    place_ = inbox_.wakers(side).emplace(inbox_.wakers(side).end());
  }
  ~Waiting() {
    const std::scoped_lock lock(inbox_.mutex_);
    inbox_.wakers(side_).erase(place_);
    inbox_.wake(side_);
  }
  Waiting(const Waiting&) = delete;
  Waiting& operator=(const Waiting&) = delete;

  // These need the lock.
  bool has_turn() const noexcept {
    return place_ == inbox_.wakers(side_).begin() && !inbox_.must_wait(side_);
  }
  void set_waker(std::function<void()> waker) const noexcept { *place_ = std::move(waker); }

 private:
  InboxState& inbox_;
  const Side side_;
  Wakers::iterator place_;
};

InboxState::InboxState(std::size_t capacity) noexcept : capacity_(capacity) {
  PICCOLO_ASSERT(capacity > 0, "an inbox needs room for at least one value");
}

InboxState::~InboxState() = default;

bool InboxState::must_wait(Side side) const noexcept {
  return !is_closed_ && (side == Side::sender ? size_ >= capacity_ : size_ == 0);
}

Result<void> InboxState::move_one(Side side, const Move& move) {
  const bool sends = side == Side::sender;
  if (is_closed_ && (sends || size_ == 0)) return failure(Errc::mailbox_closed);
  move();
  size_ = sends ? size_ + 1 : size_ - 1;
  wake(sends ? Side::receiver : Side::sender);
  return {};
}

void InboxState::wake(Side side) noexcept {
  Wakers& line = wakers(side);
  if (!must_wait(side) && !line.empty() && line.front()) std::exchange(line.front(), nullptr)();
}

Result<void> InboxState::try_send(const Move& move) {
  const std::scoped_lock lock(mutex_);
  if (must_wait(Side::sender)) return failure(std::errc::operation_would_block);
  return move_one(Side::sender, move);
}

bool InboxState::must_defer_send() {
  const PausedWork* const paused = ThreadRole::paused_work();
  if (paused == nullptr) return false;
  const std::scoped_lock lock(mutex_);
  return !is_closed_ && (!paused->empty() || must_wait(Side::sender) || !senders_.empty());
}

void InboxState::defer_send(std::shared_ptr<InboxState> inbox, Move move) {
  ThreadRole::paused_work()->add(std::move(inbox), std::move(move));
}

// NOLINTNEXTLINE(bugprone-exception-escape): only the memory of a simulation can run out
void InboxState::close_or_defer(const std::shared_ptr<InboxState>& inbox) noexcept {
  PausedWork* const paused = ThreadRole::paused_work();
  if (paused == nullptr || paused->empty()) return inbox->close();
  paused->add(inbox, nullptr);
}

Result<void> InboxState::send_blocking(const Move& move) {
  std::condition_variable woken;
  const Waiting waiting(*this, Side::sender);
  std::unique_lock lock(mutex_);
  while (!is_closed_ && !waiting.has_turn()) {
    PICCOLO_ASSERT(!ThreadRole::runs_tasks(),
                   "`send_blocking` would block a loop: use `co_await sender.send(env, value)`");
    waiting.set_waker([&woken] { woken.notify_one(); });
    woken.wait(lock);
  }
  return move_one(Side::sender, move);
}

Task<Result<void>> InboxState::transfer(Env& env, Side side, const Move& move) {
  PICCOLO_ASSERT(env.workers != nullptr,
                 "this Env has no workers for an `Inbox`: copy `workers` from that of the world");
  env.executor.check_thread();
  return transfer(*env.workers, side, move);
}

Task<Result<void>> InboxState::transfer(Workers& workers, Side side, const Move& move) {
  Result<void> waited = co_await yield();
  const Waiting waiting(*this, side);
  while (waited) {
    std::shared_ptr<Changes> woken;
    {
      const std::scoped_lock lock(mutex_);
      if (waiting.has_turn()) co_return move_one(side, move);
      woken = std::make_shared<Changes>();
      waiting.set_waker(workers.waker_of(woken));
    }
    waited = co_await woken->wait();
  }
  co_return waited;
}

void InboxState::close() noexcept {
  const std::scoped_lock lock(mutex_);
  is_closed_ = true;
  wake(Side::sender);
  wake(Side::receiver);
}

void PausedWork::add(std::shared_ptr<InboxState> inbox, InboxState::Move move) {
  steps_.push_back({std::move(inbox), std::move(move)});
}

Task<void> PausedWork::finish(Workers& workers) {
  for (const Step& step : steps_) {
    if (step.move) {
      co_await step.inbox->transfer(workers, InboxState::Side::sender, step.move);
    } else {
      step.inbox->close();
    }
  }
}

}  // namespace piccolo::detail
