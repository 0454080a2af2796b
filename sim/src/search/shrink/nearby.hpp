#pragma once

// Runs near that of a repro file. A change of the program moves the moment at which its bug shows,
// so the file's own run can pass although nothing was fixed. A nearby run has the same kinds of
// faults on the same kinds of hosts, with other moments, lengths, losses and schedules.

#include <cstdint>
#include <string>
#include <vector>

#include "search/shrink/failing_case.hpp"

namespace piccolo::sim {

class NearbyRuns {
 public:
  // The scenario has a `repro`, and is valid for the world. Both must outlive this.
  NearbyRuns(const WorldDescription& world, const Scenario& scenario);

  // Numbers begin at 1. A run only depends on its number and the scenario. Its seed is in `repro`.
  Scenario run(std::uint64_t number) const;

  // Runs whose numbers differ by a multiple of this have one seed and setup, and branch off before
  // their faults. It is odd, so that they are at different distances from the file's own run.
  static constexpr std::uint64_t setups_max = 1001;
  // Whether the failure needs listed faults, and no preemptions. Otherwise only the seed decides.
  bool can_share_setups() const;
  // The moments up to which such a run shares its past with others.
  static std::vector<Duration> checkpoints(const Scenario& run);
  // The probes of the program at which its faults begin. No nearby run does without them.
  std::vector<std::string> required_probes() const;
  // Whether the failure needs preemptions of threads, and no other fault.
  bool is_only_race() const;

 private:
  const Scenario& scenario_;
  Repro repro_;
  FailingCase own_;
  bool is_race_;
  std::uint64_t jitter_percent_max_;
};

// Up to `count` cases, each without one of the kinds of faults. The other faults are near their old
// places, or up to `delay_max` later. None if the case has only one kind. `limits` has the seed,
// and what `keep_limits` sets.
FailingCases nearby_with_fewer_kinds(const FailingCase& from, const Repro& limits,
                                     Duration delay_max, std::uint64_t count);

// Sets the limits of `repro` for its nearby runs.
void keep_limits(const Scenario& campaign, Repro& repro);

// The seed of that run.
std::uint64_t nearby_seed(std::uint64_t seed, std::uint64_t number) noexcept;

}  // namespace piccolo::sim
