#pragma once

// Reads the report of failures that RSpec prints at its end. If an example has several errors, for
// example because its `after` hook has failed too, RSpec's JUnit formatter records only the name of
// the exception that wraps them. The errors themselves are only in that report.

#include <string>
#include <string_view>

#include "junit_file.hpp"

namespace piccolo::programs {

// Whether the failure has only the name of such a wrapper, and none of its errors.
bool hides_rspec_errors(const JunitFile::Failure& failure);

class RspecReport {
 public:
  // Call it for each line that the suite prints in one pass.
  void printed(std::string_view line);
  // Replaces each failure that hides errors with one failure for each of them. A failure stays as
  // it is unless the report clearly has all of its errors.
  void reveal_errors(JunitFile& file) const;

 private:
  std::string text_;  // the numbered entries, without colours
  bool is_in_report_ = false;
  bool is_too_long_ = false;
};

}  // namespace piccolo::programs
