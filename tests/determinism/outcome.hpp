#pragma once

// The result of a run as text. Runs with equal texts were identical.

#include <string>
#include <vector>

#include "cluster.hpp"

namespace piccolo::determinism {

// Debug and sanitized builds are ten times slower and run only some of the seeds.
#if defined(PICCOLO_SANITIZED) || !defined(NDEBUG)
inline constexpr std::uint64_t slowdown = 10;
#else
inline constexpr std::uint64_t slowdown = 1;
#endif

std::string outcome(const sim::RunTotals& totals);
std::string outcome(const sim::RunResult& run);

// The outcomes of the seeds, starting with `first`.
std::vector<std::string> outcomes(const test::Cluster& cluster, std::uint64_t first,
                                  std::uint64_t count);

}  // namespace piccolo::determinism
