#pragma once

// Keeps clients with much work from delaying those with little.
//
// Work is counted in bytes received or sent, plus a fixed amount for each request. A turn of a
// connection lasts until it has nothing left to do. A turn with little work never waits. A longer
// one pauses regularly, so that other sockets are served. While other connections, of any member,
// have short turns, all long ones together are limited to a fixed rate.
//
// A long value or a long script cannot pause: it stalls the members. So stalls are kept apart, and
// delay less than one in a hundred of the other requests.

#include <cstddef>
#include <cstdint>

#include "piccolo/core/clock.hpp"
#include "piccolo/node/store/contention.hpp"
#include "piccolo/node/store/database.hpp"

namespace piccolo::store {

// The short turns of a period, and of the one before.
struct RecentTurns {
  std::int64_t period = 0;
  std::uint64_t current = 0;
  std::uint64_t previous = 0;

  void advance_to(std::int64_t next) noexcept;
};

// Shared by the connections of a port.
class Turns {
 public:
  Turns(Database& database, const Clock& clock) noexcept : database_(database), clock_(clock) {}

  // `own`: those of one connection, which is not throttled for its own sake.
  void count_short(RecentTurns& own) noexcept;
  Contention contention(TimePoint now, RecentTurns own = {}) noexcept;
  // Counts a new connection, and returns the pause before the next.
  Duration accepted() noexcept;
  // Returns the time at which this work is paid for.
  TimePoint book(TimePoint now, std::size_t work) noexcept;
  // Returns the time at which the earlier stalls are paid for, at most `gap` from now. So an
  // occasional stall does not wait.
  TimePoint book_stall(TimePoint now, Duration gap) noexcept;

 private:
  Contention contention_here(TimePoint now, RecentTurns own) noexcept;

  Database& database_;
  const Clock& clock_;
  RecentTurns recent_;
  std::uint64_t short_turns_ = 0;
  std::uint64_t accepted_ = 0;
  TimePoint booked_until_;
  TimePoint stalls_booked_until_;
};

class Pace {
 public:
  static constexpr std::size_t work_per_request = 256;
  static constexpr std::size_t short_turn = 64 << 10;

  Pace(Turns& turns, Clock& clock) noexcept : turns_(turns), clock_(clock) {}

  void add(std::size_t work) noexcept {
    turn_ += work;
    unpaid_ += work;
  }
  // After requests were executed in one step. `logged`: their bytes, if they are writes.
  void executed(std::size_t count, std::size_t logged, std::uint64_t keyspace_work) noexcept;
  void add_stall(Duration stall) noexcept;
  void end_turn() noexcept;

  bool has_stalled() const noexcept { return stall_ > Duration::zero(); }
  bool is_due() const noexcept { return unpaid_ >= step_ || has_stalled(); }
  [[nodiscard]] Clock::Sleep pause() noexcept;
  // The work to do between two pauses.
  std::size_t step() const noexcept { return step_; }

 private:
  // The last part of a long pipeline looks like a short turn, so it takes several in a row.
  static constexpr unsigned short_in_a_row = 4;

  Turns& turns_;
  Clock& clock_;
  RecentTurns own_;
  std::size_t turn_ = 0;
  std::size_t unpaid_ = 0;
  std::size_t unpaid_for_log_ = 0;  // a part of it
  Duration stall_{0};               // estimated, and not paid for
  std::size_t step_ = short_turn;
  unsigned short_turns_ = short_in_a_row;
};

}  // namespace piccolo::store
