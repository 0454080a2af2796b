#pragma once

// Keeps clients with much work from delaying those with little.
//
// Work is counted in bytes received or sent, plus a fixed amount for each request. A turn of a
// connection lasts until it has nothing left to do. A turn with little work never waits. A longer
// one pauses regularly, so that other sockets are served. While other connections, of any member,
// have short turns, all long ones together are limited to a fixed rate.
//
// A long value or a long script cannot pause: it blocks the members, which is a stall. Stalls are
// kept apart by delaying their replies, so that they hit few of the other requests.

#include <cstddef>
#include <cstdint>

#include "clients/turns.hpp"
#include "piccolo/core/clock.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::store {

class Pace {
 public:
  static constexpr std::size_t work_per_request = 256;
  static constexpr std::size_t short_turn = 64 << 10;

  Pace(Turns& turns, Clock& clock) noexcept : turns_(turns), clock_(clock) {}

  void add(std::size_t work) noexcept {
    turn_ += work;
    unpaid_ += work;
  }
  void end_turn() noexcept;

  bool is_due() const noexcept { return unpaid_ >= step_; }
  [[nodiscard]] Clock::Sleep pause() noexcept;
  // The work to do between two pauses.
  std::size_t step() const noexcept { return step_; }

  // After requests were executed in one step. `logged`: their bytes, if they are writes.
  void executed(std::size_t count, std::size_t logged, std::uint64_t keyspace_work) noexcept;
  void add_stall(Duration stall) noexcept;
  bool has_stalled() const noexcept { return stall_ > Duration::zero(); }
  // Waits until the earlier stalls are paid for. So an occasional one hardly waits.
  Task<void> pause_after_stall();

 private:
  // The last part of a long pipeline looks like a short turn, so it takes several in a row.
  static constexpr unsigned short_in_a_row = 4;

  Turns& turns_;
  Clock& clock_;
  RecentTurns own_;
  std::size_t turn_ = 0;
  std::size_t unpaid_ = 0;
  std::size_t step_ = short_turn;
  unsigned short_turns_ = short_in_a_row;
  Duration stall_{0};  // since `pause_after_stall`
  TimePoint stalls_paid_at_;
};

}  // namespace piccolo::store
