#pragma once

// What the simulated kernel and the workers of a campaign share about builds with `--coverage`.

#include <string>
#include <string_view>

namespace piccolo::os {

// While one exists, the runs of this thread and of the workers that it forks add nothing to .gcda
// files. It is for control runs, which reach error paths that the campaign has not tested.
class WithoutCoverage {
 public:
  WithoutCoverage() noexcept;
  ~WithoutCoverage();
  WithoutCoverage(const WithoutCoverage&) = delete;
  WithoutCoverage& operator=(const WithoutCoverage&) = delete;
};
bool is_coverage_wanted() noexcept;

// Counts the programs with counters that this thread has started. A cache must not keep the result
// of such a program, or later commands would miss its counts.
inline thread_local unsigned covered_starts = 0;

// Writes a warning to standard error, unless this process has already done so.
void warn_of_lost_coverage(std::string_view why) noexcept;

// Each worker warns for itself. This removes the warning from a worker's standard error if the user
// has already got one.
std::string without_repeated_coverage_warning(std::string errors);

}  // namespace piccolo::os
