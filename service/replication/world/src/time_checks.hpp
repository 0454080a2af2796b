#pragma once

// Compares the two times of the group with the clocks of its members, and with the time that has
// really passed.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "piccolo/consensus/world/consensus_checks.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::replication::detail {

// Each function that returns a string says what is wrong, or returns an empty one.
class TimeChecks final : public Observer {
 public:
  struct Moment {
    TimePoint at;
    std::uint64_t leaders = 0;  // so far
  };

  TimeChecks(sim::Simulation& sim, const sim::ConsensusChecks& checks, std::size_t nodes)
      : sim_(sim), checks_(checks), clocks_(nodes), leads_(nodes, Duration::min()) {}

  // The place for the clock of a member while it runs.
  const Clock*& clock_of(std::size_t node) { return clocks_[node]; }
  Moment now() const { return {sim_.world().now(), checks_.leaders()}; }

  // An entry with this wall time is committed, in a group with this majority.
  std::string check_wall_time(WallTime time, std::size_t majority) const;
  // A command whose client began at that moment is executed for the first time.
  std::string check_elapsed(const Moment& began, Duration elapsed);
  void restored();

 private:
  struct Executed {
    Moment began;
    TimePoint at;
    Duration elapsed;
  };

  void settled() override;
  bool has_had(FaultKind kind) const { return sim_.world().fault_counts()[kind].injected > 0; }

  sim::Simulation& sim_;
  const sim::ConsensusChecks& checks_;
  std::vector<const Clock*> clocks_;
  std::vector<Duration> leads_;  // the most that each wall clock has been ahead of the world's time
  // The least by which `elapsed` was ahead of the time when its command began, and of that time
  // on the fastest clock.
  Duration lead_ = Duration::max();
  Duration lead_with_drift_ = Duration::max();
  std::optional<Executed> last_;
  bool is_restored_ = false;
};

}  // namespace piccolo::replication::detail
