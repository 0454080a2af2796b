#pragma once

// Finds out how far the leader's monotonic clock has run ahead of those of a majority. The leader
// asks the other voters for their clocks. Each answer was given between the question and its
// arrival, so delays never look like drift.

#include <cstddef>
#include <cstdint>
#include <map>

#include "piccolo/core/time.hpp"
#include "piccolo/node/raft/entry.hpp"

namespace piccolo::consensus {

struct ClockReading {
  std::uint64_t instance = 0;  // of the member: after a restart, its clock is another one
  Duration clock{};
  TimePoint asked;
  TimePoint answered;
};

class ClockCheck {
 public:
  // A member counts for `validity` after its last answer.
  explicit ClockCheck(Duration validity) noexcept : validity_(validity) {}

  void add(raft::ServerId server, const ClockReading& reading);
  // What the leader's clock has gained on a majority since the last call.
  Duration take_gain(std::size_t majority, TimePoint now);
  void clear() noexcept { others_.clear(); }

 private:
  struct Other {
    std::uint64_t instance = 0;
    Duration offset{};  // of its clock: it was at least this, and `gain` has what it fell since
    Duration gain{};
    TimePoint answered;
  };

  Duration validity_;
  std::map<raft::ServerId, Other> others_;
};

}  // namespace piccolo::consensus
