#pragma once

// Rounds numbers and times, to make the result of shrinking easier to read.

#include <cstdint>
#include <vector>

#include "piccolo/core/time.hpp"

namespace piccolo::sim {

// Simpler times to try instead: first short ones with a single digit, then `time` rounded down and
// up. Each has fewer digits than `time`, or is shorter.
std::vector<Duration> simpler_times(Duration time);

// `number` rounded down and up to fewer digits, without 0. The sign does not change.
std::vector<std::int64_t> rounder_than(std::int64_t number);

// Rounds up to a multiple of `unit`.
Duration rounded_up(Duration time, Duration unit);

}  // namespace piccolo::sim
