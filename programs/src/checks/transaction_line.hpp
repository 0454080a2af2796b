#pragma once

// The fields of `@call ID txn ...` and of its `@return`. Both functions throw `BadLine`.

#include <span>
#include <string>
#include <vector>

#include "piccolo/sim/transactions.hpp"

namespace piccolo::programs {

// `fields`: those after `txn`.
std::vector<sim::ListTransaction::Step> parse_steps(std::span<const std::string> fields);

// `fields`: those after the ID. Blanks and quotes inside a list are ignored, so that `[1, 2]` and
// `["1","2"]` both mean `[1,2]`.
std::vector<std::vector<std::string>> parse_lists(std::span<const std::string> fields);

}  // namespace piccolo::programs
