#pragma once

// Estimates when each case of a pass ran. A JUnit file only says how long each one took, so the
// cases are laid end to end over the time in which the runner used the network.

#include <optional>
#include <span>
#include <vector>

#include "junit_file.hpp"

namespace piccolo::programs {

struct TimeSpan {
  TimePoint from;
  TimePoint until;
};

// Without the tests of Go that have subtests, whose time is that of their subtests.
std::vector<JunitFile::Case> innermost_cases(const JunitFile& file);

// A span for each case, in their order. Nothing if they took longer than the pass, as they do when
// they run in parallel. `traffic` is from the first to the last use of the network.
std::optional<std::vector<TimeSpan>> place_cases(std::span<const JunitFile::Case> cases,
                                                 TimeSpan pass, TimeSpan traffic);

// How far the spans of `place_cases` can be from the truth: the time that no case accounts for, and
// the rounding of their times.
Duration error_of_places(std::span<const JunitFile::Case> cases, TimeSpan pass, TimeSpan traffic);

}  // namespace piccolo::programs
