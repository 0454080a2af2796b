#include "case_edges.hpp"

#include <algorithm>
#include <map>

#include "faults/suite_pass.hpp"

namespace piccolo::programs {
namespace {

using piccolo::detail::paced_latency;

// The middle of the wait of a request is further from the neighbouring cases than its start is.
std::vector<std::uint32_t> starts_by_time(std::span<const SuiteRequest> pass,
                                          std::span<const TimeSpan> spans) {
  std::vector<std::uint32_t> starts;
  std::uint32_t next = 0;
  for (const TimeSpan span : spans) {
    while (next < pass.size() && pass[next].at + paced_latency < span.from) ++next;
    starts.push_back(next);
  }
  return starts;
}

// Each case has the same number of these requests, after the first `surplus` of them.
CaseEdges edges_at(const std::vector<std::uint32_t>& places, std::size_t cases, std::size_t surplus,
                   bool ends_case) {
  const std::size_t per_case = places.size() / cases;
  CaseEdges made;
  for (std::size_t each = 0; each < cases; ++each) {
    const std::size_t first = surplus + each * per_case;
    made.edges.push_back(places[ends_case ? first + per_case - 1 : first]);
    if (ends_case) {
      made.starts.push_back(first == 0 ? 0 : places[first - 1] + 1);
    } else {
      made.starts.push_back(places[first]);
    }
  }
  return made;
}

std::uint64_t distance_between(const std::vector<std::uint32_t>& one,
                               const std::vector<std::uint32_t>& other) {
  std::uint64_t sum = 0;
  for (std::size_t at = 1; at < one.size(); ++at)
    sum += std::max(one[at], other[at]) - std::min(one[at], other[at]);
  return sum;
}

}  // namespace

// Many requests can come equally often in each case, so the one that agrees best with the times
// wins.
CaseEdges find_case_edges(std::span<const SuiteRequest> pass, std::span<const TimeSpan> spans,
                          std::optional<Duration> error) {
  constexpr std::size_t surplus_max = 2;  // in hooks of the whole suite
  constexpr std::uint64_t new_connection = 0;
  const std::size_t cases = spans.size();
  if (cases <= 1) return {std::vector<std::uint32_t>(cases, 0), {}};
  std::map<std::uint64_t, std::vector<std::uint32_t>> candidates;
  for (std::uint32_t at = 0; at < pass.size(); ++at) {
    candidates[pass[at].marks.shape].push_back(at);
    if (pass[at].position == 0) candidates[new_connection].push_back(at);
  }
  const std::vector<std::uint32_t> estimate = starts_by_time(pass, spans);
  std::uint64_t least = UINT64_MAX;
  if (error) {
    const auto requests = static_cast<std::uint64_t>(*error / (2 * paced_latency));
    least = std::min<std::uint64_t>(requests * cases + cases / 2, 2 * pass.size()) + 1;
  }
  CaseEdges best{error ? estimate : std::vector<std::uint32_t>(), {}};
  for (const auto& [shape, places] : candidates) {
    if (places.size() < cases || places.size() % cases > surplus_max) continue;
    for (std::size_t surplus = 0; surplus <= places.size() % cases; ++surplus) {
      for (const bool ends_case : {false, true}) {
        if (ends_case && (shape == new_connection || !error)) continue;
        CaseEdges made = edges_at(places, cases, surplus, ends_case);
        const std::uint64_t distance =
            error ? distance_between(made.starts, estimate) : made.starts.front();
        if (distance >= least) continue;
        least = distance;
        best = std::move(made);
      }
    }
  }
  return best;
}

}  // namespace piccolo::programs
