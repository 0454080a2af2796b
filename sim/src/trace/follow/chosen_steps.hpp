#pragma once

// Selects what a path tells, after the run.

#include <string_view>

#include "trace/follow/step_log.hpp"

namespace piccolo::sim {

// Adds remarks and ranks to the log, and returns its most important steps, or an obstacle. It does
// not use the world. `encrypted_links` is that of `BlindSpots`.
ValuePath choose_steps(StepLog& log, const PathOptions& options, std::string_view encrypted_links);

}  // namespace piccolo::sim
