#pragma once

// The preemptions that a fault list names, while they wait for their points.

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/detail/preemptions.hpp"

namespace piccolo::posix {

// Identifies a point in all processes.
struct PointId {
  static PointId of_call(std::uint64_t call, bool is_after);
  static PointId in_file(std::string_view name, std::uint64_t offset) noexcept;
  auto operator<=>(const PointId&) const = default;

  std::uint64_t name = 0;    // a hash of that of the system call or the file
  std::uint64_t offset = 0;  // for a system call, 1 after it
};

class ListedPreemptions {
 public:
  // The list must outlive this object.
  explicit ListedPreemptions(const std::vector<piccolo::detail::Preemption>& listed);

  // Begins to count for those whose time has come. True if one of these is at a point in code.
  bool advance(Duration now);
  bool empty() const noexcept { return counting_.empty(); }
  bool has_code_points() const noexcept { return has_code_points_; }
  bool has_clock_points() const noexcept { return has_clock_points_; }  // at any time
  bool waits_at(PointId point) const { return counting_.contains(point); }
  std::vector<std::uint64_t> offsets_in(std::string_view file) const;
  // Counts a pass. Returns the preemption that it causes, or null.
  const piccolo::detail::Preemption* pass(PointId point, ProcessId process, int thread);

 private:
  struct Count {
    const piccolo::detail::Preemption* of = nullptr;
    std::uint64_t own = 0;
    std::uint64_t all = 0;
  };

  std::vector<const piccolo::detail::Preemption*> later_;  // the earliest last
  std::multimap<PointId, Count> counting_;
  bool has_code_points_ = false;
  bool has_clock_points_ = false;
};

}  // namespace piccolo::posix
