#include "run/run_starts.hpp"

#include <algorithm>

namespace piccolo::sim {

// Cold seeds find the faults and races during a start. They rotate, because the depths of
// preemptions also have a period of eight.
std::optional<std::uint64_t> epoch_of_starts(const Scenario& scenario, bool runs_programs,
                                             std::uint64_t seed) noexcept {
  constexpr std::uint64_t seeds_per_cold_one = 8;
  constexpr std::uint64_t seeds_per_epoch = 64;
  const std::uint64_t index = seed - 1;
  const bool is_cold_seed =
      index % seeds_per_cold_one == index / seeds_per_cold_one % seeds_per_cold_one;
  const bool has_random_faults = !scenario.listed && !scenario.faults.empty();
  if (!scenario.saved_starts.value_or(runs_programs && has_random_faults && !is_cold_seed))
    return std::nullopt;
  return index / seeds_per_epoch;
}

bool has_used_saved_starts(const RunResult& run) noexcept {
  return std::ranges::count(run.totals.counters, saved_starts_counter, &NamedCount::name) > 0;
}

}  // namespace piccolo::sim
