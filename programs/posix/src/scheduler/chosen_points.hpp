#pragma once

// The points in the code of one file at which a seed may preempt.

#include <cstdint>
#include <string_view>
#include <vector>

#include "machine/code_points.hpp"
#include "scheduler/policy.hpp"

namespace piccolo::posix {

// In ascending order. `path` is as the program sees it.
std::vector<CodePoint> choose_points(CodePoints& code, std::string_view path,
                                     const SchedulingPolicy& policy, std::uint64_t seed);

}  // namespace piccolo::posix
