#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/sim/detail/export.hpp"
#include "piccolo/sim/recording.hpp"

PICCOLO_DEPRECATED_HEADER(sim_export,
                          "use `replay` with --pcapng, --perfetto, --jsonl or --mermaid")
