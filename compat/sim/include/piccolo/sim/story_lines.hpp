#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/sim/detail/log_observer.hpp"
#include "piccolo/sim/recorded_line.hpp"

PICCOLO_DEPRECATED_HEADER(sim_story_lines, "use piccolo/sim/run_observer.hpp")

namespace piccolo::sim {

using StoryLines [[deprecated("use RunObserver")]] = LogObserver;

}  // namespace piccolo::sim
