#pragma once

// Finds the first difference between two recorded runs, and explains it for a seed that is not
// deterministic.

#include <cstdint>
#include <optional>
#include <string>

#include "piccolo/sim/detail/recording.hpp"

namespace piccolo::sim {

struct TraceComparison {
  std::uint64_t alike = 0;  // number of equal events at the beginning
  // The next event differs, or one trace ends there.
  bool events_differ = false;
  // All recorded events are equal, but the trace hashes differ: the first difference was not
  // recorded because of the limits.
  bool beyond = false;
  // If no event differs: the indices of the first log lines that do.
  struct Lines {
    std::size_t one = 0;
    std::size_t other = 0;
  };
  std::optional<Lines> lines;

  bool equal() const noexcept { return !events_differ && !beyond; }
};

// Compares log lines from the higher of the two log levels.
TraceComparison compare_traces(const Recording& one, const Recording& other);

// A few lines: the first event that differs, as it is in each run, with process and task, and the
// last log line before it. If the two runs are equal, the text says so.
std::string tell_difference(const Recording& one, const Recording& other);

}  // namespace piccolo::sim
