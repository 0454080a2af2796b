#pragma once

// Finds the message of each failure of a test case. Runners put it in different places, beside
// source code, stacks and logs, which mention timeouts and statuses of their own. One case can have
// several failures, such as a failed assertion and then a failed clean-up. The message
// with which a case has ended is always a failure. An earlier one is only certain if the runner or
// the test has marked it as one.

#include <optional>

#include "junit_file.hpp"

namespace piccolo::programs {

// One failure of a case.
struct FailedCase {
  std::string name;     // empty if it stands for the whole command
  std::string message;  // one line
  std::string class_name = {};
  const JunitFile::Failure* source = nullptr;  // null if it stands for the whole command
  // The runner's own summary, if `message` replaces it. Patterns of `known` can match both.
  std::optional<std::string> summary = {};
  bool is_certain = true;  // as in `Message`
  // True if `summary` is all that the runner has recorded as this message. Then `outages` can match
  // both, too.
  bool is_completed = false;
  bool has_cut_output = false;  // CTest has removed a part of it, so there may be more failures
};

// The result points into the file.
std::vector<FailedCase> failed_cases(const JunitFile& file);

// What the repetitions of a message have in common: all but its numbers and ids. A status of HTTP
// stays.
std::string message_pattern(std::string_view message);

}  // namespace piccolo::programs
