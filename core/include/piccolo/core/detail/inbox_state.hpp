#pragma once

// The part of an `Inbox` that does not depend on the type of its values.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <mutex>

#include "piccolo/core/env.hpp"

namespace piccolo::detail {

class InboxState {
 public:
  enum class Side : std::uint8_t { sender, receiver };
  // Moves one value into the queue or out of it. It is called with the lock held.
  using Move = std::function<void()>;

  explicit InboxState(std::size_t capacity) noexcept;
  ~InboxState();
  InboxState(const InboxState&) = delete;
  InboxState& operator=(const InboxState&) = delete;

  Result<void> try_send(const Move& move);
  Result<void> send_blocking(const Move& move);
  Task<Result<void>> transfer(Env& env, Side side, const Move& move);
  Task<Result<void>> transfer(Workers& workers, Side side, const Move& move);
  void close() noexcept;

  // Simulated work cannot pause. So from the first `send_blocking` that would block it, its sends
  // and closes are only noted, and its worker performs them afterwards: see paused_work.hpp.
  bool must_defer_send();
  static void defer_send(std::shared_ptr<InboxState> inbox, Move move);
  static void close_or_defer(const std::shared_ptr<InboxState>& inbox) noexcept;

 private:
  class Waiting;
  // Those who wait, oldest first. A waker that was called is empty.
  using Wakers = std::list<std::function<void()>>;

  // These need the lock.
  bool must_wait(Side side) const noexcept;
  Result<void> move_one(Side side, const Move& move);
  void wake(Side side) noexcept;
  Wakers& wakers(Side side) noexcept { return side == Side::sender ? senders_ : receivers_; }

  const std::size_t capacity_;
  std::mutex mutex_;
  std::size_t size_ = 0;
  bool is_closed_ = false;
  Wakers senders_;
  Wakers receivers_;
};

}  // namespace piccolo::detail
