#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/sim/detail/log_line.hpp"

PICCOLO_DEPRECATED_HEADER(sim_recorded_line, "use `replay --jsonl`")

namespace piccolo::sim {

using RecordedLine [[deprecated("use `replay --jsonl`")]] = LogLine;

}  // namespace piccolo::sim
