#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/sim/narration.hpp"
#include "piccolo/sim/story_lines.hpp"

PICCOLO_DEPRECATED_HEADER(sim_narrator, "use the command `replay`")

namespace piccolo {

// Prints the log of a run while it runs.
class [[deprecated("use the command `replay`, or a RunObserver")]] Narrator final
    : public sim::LogPrinter {
 public:
  using LogPrinter::LogPrinter;

  void watch_with(TraceSink& sink) noexcept { forward_trace_to(sink); }
};

}  // namespace piccolo
