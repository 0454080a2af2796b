#pragma once

// Chooses the wall time of a leader's entries. That time never goes back, so a single clock that is
// far ahead would stop it for just as long. Therefore it stays near a time that the clocks of a
// majority of the voters have reached.

#include <map>
#include <optional>

#include "piccolo/consensus/detail/driver.hpp"
#include "piccolo/core/rare_line.hpp"

namespace piccolo::replication::detail {

// It needs an open driver.
class GroupTime {
 public:
  // A clock counts as far ahead beyond this.
  static constexpr Duration tolerance = std::chrono::seconds(5);

  GroupTime(Env& env, const consensus::Driver& driver) noexcept : env_(env), driver_(driver) {}

  // For the next entry. Returns nothing while the clocks of too few voters are known.
  std::optional<WallTime> now();
  // Call it periodically, with the time of the last entry. It logs what is wrong with the clocks.
  void review(WallTime logged);
  // How long the time of commands will stand still, as of the last review.
  Duration standstill() const noexcept { return standstill_; }

 private:
  Env& env_;
  const consensus::Driver& driver_;
  // Each voter's wall clock minus this member's monotonic clock, as it was last heard. It is empty
  // for a voter that is too old to tell its time.
  std::map<raft::ServerId, std::optional<Duration>> offsets_;
  Duration ahead_{0};  // of this member's clock, if that is beyond the tolerance
  Duration standstill_{0};
  RareLine ahead_line_{LogLevel::warn};
  RareLine standstill_line_{LogLevel::warn};
};

}  // namespace piccolo::replication::detail
