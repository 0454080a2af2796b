#pragma once

// How the fencing numbers of a restored group get past those that the old group has given out since
// the backup. They continue at the wall clock in microseconds, which no group can overtake.
// That also makes a later restore of the same backup give higher numbers than an earlier one. If
// the backup's numbers are ahead of the clock, they can only jump by a fixed distance, which is the
// same at each restore. The command `restore` therefore refuses such a backup by default.

#include <algorithm>
#include <cstdint>
#include <string>

namespace piccolo::consensus {

// `wall_ms` is the time since 1970.
constexpr std::uint64_t fence_at(std::int64_t wall_ms) noexcept {
  constexpr std::int64_t latest_ms = 8'000'000'000'000;  // the year 2223: below 2^53 microseconds
  return 1000 * static_cast<std::uint64_t>(std::clamp<std::int64_t>(wall_ms, 0, latest_ms));
}

// The number after a jump from `last` to at least `lowest`.
constexpr std::uint64_t jumped_fence(std::uint64_t last, std::uint64_t lowest) noexcept {
  // In case the clock of the machine that restores is behind. It allows 2 million restores.
  constexpr std::uint64_t shortest_jump = std::uint64_t{1} << 32U;
  return std::max(last + shortest_jump, lowest);
}

// Whether numbers that have begun at the clock can continue at `fence_at(wall_ms)`. They do so
// whenever they can, because a jump could overtake the clock, and the next restore would then
// repeat numbers.
constexpr bool can_follow_clock(std::uint64_t last, std::int64_t wall_ms) noexcept {
  return last < fence_at(wall_ms);
}

// Returns an empty string if the clock ensures new numbers after a restore. Otherwise it returns
// the cause and the fix, in words that follow the name of the backup. A backup whose time is in the
// future also gets a complaint, because it suggests that the clock is behind.
std::string complaint_about_clock(std::uint64_t last, std::int64_t backup_wall_ms,
                                  std::int64_t wall_ms);

}  // namespace piccolo::consensus
