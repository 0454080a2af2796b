#pragma once

// Which runs use saved starts of existing programs. See docs/internals/saved-starts.md.

#include <cstdint>
#include <optional>
#include <string_view>

#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

inline constexpr std::string_view saved_starts_counter = "saved starts";

// Empty if the run starts its programs cold. `runs_programs` is that of its `FaultScene`.
std::optional<std::uint64_t> epoch_of_starts(const Scenario& scenario, bool runs_programs,
                                             std::uint64_t seed) noexcept;

bool has_used_saved_starts(const RunResult& run) noexcept;

}  // namespace piccolo::sim
