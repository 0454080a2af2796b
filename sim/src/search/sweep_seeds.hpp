#pragma once

// Chooses the seeds of a campaign that only wants to finish the sweeps of its test suites. It goes
// in waves. Each depends on the results of all earlier ones, and so not on the number of workers.

#include <cstdint>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "faults/suite_sweep.hpp"
#include "piccolo/sim/campaign.hpp"

namespace piccolo::sim {

class SweepSeeds {
 public:
  // `sweeps` must outlive this.
  SweepSeeds(const std::vector<piccolo::detail::SuiteSweep>& sweeps, SeedRange range) noexcept
      : sweeps_(sweeps), range_(range) {}

  // Sorted. It is empty if the sweeps are complete, or if no further seed of the range would help.
  std::vector<std::uint64_t> next_wave(const RunTotals& so_far);

 private:
  using Schedule = piccolo::detail::SuiteSweep;

  // The seed at this position among those without extra faults; nothing outside of the range.
  std::optional<std::uint64_t> seed_at(std::uint64_t position) const noexcept;
  void add_for_slot(const Schedule& sweep, std::uint64_t position, const RunTotals::Sweep* progress,
                    std::set<std::uint64_t>& wave);

  const std::vector<Schedule>& sweeps_;
  const SeedRange range_;
  std::set<std::uint64_t> taken_;
  // How many seeds have begun with a target, by suite, slot and its index in the turn.
  std::map<std::tuple<ProcessId, std::uint64_t, std::size_t>, int> tries_;
};

}  // namespace piccolo::sim
