#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/sim/detail/recording.hpp"
#include "piccolo/sim/recorded_line.hpp"

PICCOLO_DEPRECATED_HEADER(sim_recording, "use `replay --jsonl`")
