#pragma once

// Records when the cases of a Go test run, from the lines with which it announces them. Its JUnit
// file only has their durations to 10 ms, which is longer than most cases take.

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "case_times.hpp"

namespace piccolo::programs {

class AnnouncedCases {
 public:
  // `text` is what one process has written to its standard output.
  void wrote(int process, std::string_view text, TimePoint now);
  // The span of each case, in the given order. It returns nothing unless each was announced exactly
  // once, and no two have run at the same time. A case that has not ended lasts until `now`.
  std::optional<std::vector<TimeSpan>> spans_of(std::span<const JunitFile::Case> cases,
                                                TimePoint now) const;

 private:
  struct Run {
    TimePoint from;
    std::optional<TimePoint> until = {};
  };

  std::map<std::string, Run, std::less<>> runs_;  // by name
  std::map<int, std::string> current_;            // by process
  bool is_ambiguous_ = false;
};

}  // namespace piccolo::programs
