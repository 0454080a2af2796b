#pragma once

// The result of a crash test for `--json`; docs/reference/programs.md lists the keys.

#include <set>
#include <span>
#include <string>

#include "options.hpp"
#include "recording.hpp"
#include "report.hpp"
#include "search.hpp"

namespace piccolo::programs::crash_test {

// One line. `shown`: the states that the text shows. `refused`: the calls that are not simulated.
std::string result_json(const Options& options, const Recording& recording,
                        const Findings& findings, std::span<const CheckedState> shown,
                        const std::set<std::string>& refused);

}  // namespace piccolo::programs::crash_test
