#pragma once

// Divides the requests of a pass among its cases. The times of a JUnit file only give an estimate.
// It becomes exact if some request marks the edge of each case, as the `FLUSHDB` of a fixture does.

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "output/case_times.hpp"
#include "request_marks.hpp"

namespace piccolo::programs {

struct CaseEdges {
  std::vector<std::uint32_t> starts;  // the first request of each case
  std::vector<std::uint32_t> edges;   // empty if the starts are only estimates
};

// `error` is how far the spans can be wrong, or nothing if the cases have no times. Without times
// and without an edge, the result is empty.
CaseEdges find_case_edges(std::span<const SuiteRequest> pass, std::span<const TimeSpan> spans,
                          std::optional<Duration> error);

}  // namespace piccolo::programs
