#pragma once

// A known failure of the form `needs KIND: …` must not hide one that occurs without that kind.

#include <functional>

#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

bool has_known_with_needs(const Scenario& scenario);

// For each such entry that has matched in `result`, `run` repeats the seed without each kind. If
// the failure still occurs, the entry does not count, and the result is that of a run without it.
RunResult with_needs_confirmed(RunResult result, const Scenario& scenario,
                               const std::function<RunResult(const Scenario&)>& run);

}  // namespace piccolo::sim
