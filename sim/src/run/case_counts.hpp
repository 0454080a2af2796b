#pragma once

// Sums for `RunTotals::cases` and `RunTotals::sweeps`.

#include <vector>

#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

// `to` is sorted, and stays so. `from` can have any order, and can name a case several times.
void add_cases(std::vector<RunTotals::Case>& to, const std::vector<RunTotals::Case>& from);

// A sweep of another schedule, which only a damaged log can have, adds nothing.
void add_sweeps(std::vector<RunTotals::Sweep>& to, const std::vector<RunTotals::Sweep>& from);

inline constexpr char all_hits = '3';  // in `RunTotals::Sweep::Part::hits`

bool is_complete(const RunTotals::Sweep::Part& part) noexcept;
// Whether it has nothing left to hit.
bool is_complete(const RunTotals::Sweep& sweep) noexcept;

}  // namespace piccolo::sim
