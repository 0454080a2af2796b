#pragma once

// What the connections of a port share for their throttling (pace.hpp).

#include <array>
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

class Turns {
 public:
  Turns(Database& database, const Clock& clock) noexcept : database_(database), clock_(clock) {}

  // Also counts the turn in `own`, which belongs to the calling connection.
  void count_short(RecentTurns& own) noexcept;
  // The highest of all members. The turns in `own` are left out.
  Contention contention(TimePoint now, RecentTurns own = {}) noexcept;
  // Counts a new connection, and returns the pause before the next.
  Duration accepted() noexcept;
  // Returns the time at which this work is paid for.
  TimePoint book(TimePoint now, std::size_t work) noexcept;
  // Reserves `gap` behind the earlier stalls of about this length, and returns where it begins.
  TimePoint book_stall(TimePoint now, Duration stall, Duration gap) noexcept;

 private:
  Contention contention_here(TimePoint now, RecentTurns own) noexcept;

  Database& database_;
  const Clock& clock_;
  RecentTurns recent_;
  std::uint64_t short_turns_ = 0;
  std::uint64_t accepted_ = 0;
  TimePoint booked_until_;
  // By powers of two, so that short stalls do not queue behind long ones.
  std::array<TimePoint, 8> stalls_booked_until_;
};

}  // namespace piccolo::store
