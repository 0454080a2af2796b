#include "piccolo/consensus/detail/fencing.hpp"

#include <fmt/format.h>

#include <chrono>

#include "piccolo/core/time.hpp"

namespace piccolo::consensus {

std::string complaint_about_clock(std::uint64_t last, std::int64_t backup_wall_ms,
                                  std::int64_t wall_ms) {
  // In microseconds. The clocks of two machines can differ by this much without being wrong.
  constexpr std::uint64_t tolerated_skew = 10'000'000;
  const std::uint64_t now = fence_at(wall_ms);
  const std::uint64_t backup_time = fence_at(backup_wall_ms);
  const bool is_from_future = backup_time > now + tolerated_skew;
  if (can_follow_clock(last, wall_ms) && !is_from_future) return {};
  const std::uint64_t latest = std::min(std::max(last, backup_time), fence_at(INT64_MAX));
  const auto lead = std::chrono::microseconds(static_cast<std::int64_t>(latest - now) + 1);
  return fmt::format(
      "is {} ahead of the clock of this machine, so a restore could give out the same numbers as "
      "an earlier one. If the clock is behind, correct it. Otherwise wait that long, or restore "
      "anyway with --allow-repeated-numbers",
      format_duration(std::chrono::ceil<std::chrono::seconds>(lead)));
}

}  // namespace piccolo::consensus
