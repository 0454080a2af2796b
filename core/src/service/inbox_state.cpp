#include "piccolo/core/detail/inbox_state.hpp"

#include <algorithm>
#include <condition_variable>
#include <iterator>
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
    if (side_ != Side::paused_work) inbox_.wake(side_);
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
  const std::uint64_t size = sent_ - taken_;
  return !is_closed_ && (side == Side::sender ? size >= capacity_ : size == 0);
}

Result<void> InboxState::move_one(Side side, const Move& move) {
  const bool sends = side == Side::sender;
  if (is_closed_ && (sends || sent_ == taken_)) return failure(Errc::mailbox_closed);
  if (sends) enqueue_earlier_than(nullptr);
  move();
  ++(sends ? sent_ : taken_);
  wake(sends ? Side::receiver : Side::sender);
  wake(Side::paused_work);
  return {};
}

Result<void> InboxState::hold_back(PausedWork& paused, const Move& move, bool needs_room) {
  const PausedWork::Target target = paused.target_of(*this);
  std::vector<Move>& moves = target.values->moves;
  if (is_closed_ || target.values->job_has_closed) return failure(Errc::mailbox_closed);
  if (!needs_room && sent_ - taken_ + moves.size() >= capacity_)
    return failure(std::errc::operation_would_block);
  if (moves.empty()) held_.push_back(target.values);
  using Call = PausedWork::Call;
  paused.steps_.push_back(
      {target, needs_room ? Call::send_blocking : Call::try_send, moves.size()});
  moves.push_back(move);
  return {};
}

// Afterwards, the first `count` of these values have entered the queue.
void InboxState::enqueue(HeldValues& values, std::size_t count) {
  while (values.positions.size() < count) {
    std::exchange(values.moves[values.positions.size()], nullptr)();
    values.positions.push_back(sent_++);
  }
}

// Null stands for a sender that comes after all jobs.
void InboxState::enqueue_earlier_than(const HeldValues* later) {
  for (auto each = held_.begin(); each != held_.end() && each->get() != later;) {
    HeldValues& values = **each;
    if (values.job_waits_here || is_closed_) enqueue(values, values.moves.size());
    each = values.positions.size() == values.moves.size() ? held_.erase(each) : std::next(each);
  }
}

void InboxState::wake(Side side) noexcept {
  Wakers& line = wakers(side);
  if (side == Side::paused_work) {
    // These jobs are not in a line, because each waits for a condition of its own.
    for (std::function<void()>& waker : line)
      if (waker) std::exchange(waker, nullptr)();
  } else if (!must_wait(side) && !line.empty() && line.front()) {
    std::exchange(line.front(), nullptr)();
  }
}

bool InboxState::may_hold_back() noexcept { return ThreadRole::paused_work() != nullptr; }

Result<void> InboxState::try_send(const Move& move) {
  PausedWork* const paused = ThreadRole::paused_work();
  const std::scoped_lock lock(mutex_);
  if (paused != nullptr && !paused->empty()) return hold_back(*paused, move, false);
  if (must_wait(Side::sender)) return failure(std::errc::operation_would_block);
  return move_one(Side::sender, move);
}

Result<void> InboxState::send_blocking(const Move& move) {
  if (PausedWork* const paused = ThreadRole::paused_work()) {
    const std::scoped_lock lock(mutex_);
    const bool would_block = !paused->empty() || must_wait(Side::sender);
    return would_block ? hold_back(*paused, move, true) : move_one(Side::sender, move);
  }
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
  std::optional<Waiting> place;
  const Waiting& waiting = place.emplace(*this, side);
  const Fiber* const fiber = co_await this_fiber();
  while (waited) {
    if (fiber->is_held()) {
      waited = co_await Turn(place);
      continue;
    }
    std::shared_ptr<Changes> woken;
    {
      const std::scoped_lock lock(mutex_);
      if (waiting.has_turn()) {
        fiber->took_effect();
        const Result<void> moved = move_one(side, move);
        if (!moved) fiber->undo_effect();
        co_return moved;
      }
      woken = std::make_shared<Changes>();
      waiting.set_waker(workers.waker_of(woken));
    }
    waited = co_await woken->wait();
  }
  co_return waited;
}

// NOLINTNEXTLINE(bugprone-exception-escape): only the memory of a simulation can run out
void InboxState::close() noexcept {
  PausedWork* const paused = ThreadRole::paused_work();
  if (paused == nullptr || paused->empty()) return close_now();
  const PausedWork::Target target = paused->target_of(*this);
  target.values->job_has_closed = true;
  paused->steps_.push_back({target, PausedWork::Call::close});
}

// NOLINTNEXTLINE(bugprone-exception-escape): only a simulation holds values back
void InboxState::close_now() noexcept {
  const std::scoped_lock lock(mutex_);
  is_closed_ = true;
  enqueue_earlier_than(nullptr);
  wake(Side::sender);
  wake(Side::receiver);
  wake(Side::paused_work);
}

Task<void> InboxState::release(Workers& workers, HeldValues& values, std::size_t index,
                               bool needs_room) {
  Result<void> waited = co_await yield();
  const Waiting waiting(*this, Side::paused_work);
  for (;;) {
    std::shared_ptr<Changes> woken;
    {
      const std::scoped_lock lock(mutex_);
      // If the value is in the queue already, the later ones there take no room from it.
      const bool is_enqueued = index < values.positions.size();
      const bool has_room = (is_enqueued ? values.positions[index] : sent_) < taken_ + capacity_;
      if (!needs_room || has_room || is_closed_ || !waited) {
        if (!is_enqueued) enqueue_earlier_than(&values);
        enqueue(values, index + 1);
        wake(Side::receiver);
        co_return;
      }
      woken = std::make_shared<Changes>();
      waiting.set_waker(workers.waker_of(woken));
    }
    waited = co_await woken->wait();
  }
}

PausedWork::Target PausedWork::target_of(InboxState& inbox) {
  const auto found = std::ranges::find_if(
      targets_, [&inbox](const Target& each) { return each.inbox.get() == &inbox; });
  if (found != targets_.end()) return *found;
  targets_.push_back({inbox.shared_from_this(), std::make_shared<HeldValues>()});
  return targets_.back();
}

Task<void> PausedWork::finish(Workers& workers) {
  for (const auto& [target, call, index] : steps_) {
    if (call == Call::close) {
      target.inbox->close_now();
    } else {
      target.values->job_waits_here = true;
      co_await target.inbox->release(workers, *target.values, index, call == Call::send_blocking);
      target.values->job_waits_here = false;
    }
  }
}

}  // namespace piccolo::detail
