#pragma once

// The part of an `Inbox` that does not depend on the type of its values.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <utility>

#include "piccolo/core/env.hpp"

namespace piccolo::detail {

class PausedWork;
struct HeldValues;

class InboxState : public std::enable_shared_from_this<InboxState> {
 public:
  enum class Side : std::uint8_t { sender, receiver, paused_work };
  // Moves one value into the queue or out of it. It is called with the lock held.
  using Move = std::function<void()>;

  explicit InboxState(std::size_t capacity) noexcept;
  ~InboxState();
  InboxState(const InboxState&) = delete;
  InboxState& operator=(const InboxState&) = delete;

  // True in simulated work, where a `Move` must own its value: see paused_work.hpp.
  static bool may_hold_back() noexcept;
  Result<void> try_send(const Move& move);
  Result<void> send_blocking(const Move& move);
  Task<Result<void>> transfer(Env& env, Side side, const Move& move);
  void close() noexcept;

 private:
  friend class PausedWork;
  class Waiting;
  // Those who wait, oldest first. A waker that was called is empty.
  using Wakers = std::list<std::function<void()>>;

  Task<Result<void>> transfer(Workers& workers, Side side, const Move& move);
  void close_now() noexcept;
  // For `PausedWork`: the value at this index enters the queue. If `needs_room`, this waits until a
  // real thread could have sent it.
  Task<void> release(Workers& workers, HeldValues& values, std::size_t index, bool needs_room);

  // These need the lock.
  bool must_wait(Side side) const noexcept;
  Result<void> move_one(Side side, const Move& move);
  Result<void> hold_back(PausedWork& paused, const Move& move, bool needs_room);
  void enqueue(HeldValues& values, std::size_t count);
  void enqueue_earlier_than(const HeldValues* later);
  void wake(Side side) noexcept;
  Wakers& wakers(Side side) noexcept { return wakers_.at(std::to_underlying(side)); }

  const std::size_t capacity_;
  std::mutex mutex_;
  std::uint64_t sent_ = 0;  // the values that have entered the queue
  std::uint64_t taken_ = 0;
  std::list<std::shared_ptr<HeldValues>> held_;  // oldest first
  bool is_closed_ = false;
  std::array<Wakers, 3> wakers_;  // by `Side`
};

}  // namespace piccolo::detail
