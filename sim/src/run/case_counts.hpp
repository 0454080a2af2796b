#pragma once

// Sums for `RunTotals::cases`.

#include <vector>

#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

// `to` is sorted, and stays so. `from` can have any order, and can name a case several times.
void add_cases(std::vector<RunTotals::Case>& to, const std::vector<RunTotals::Case>& from);

}  // namespace piccolo::sim
