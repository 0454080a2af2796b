#pragma once

// Reads the JUnit XML of a test runner.

#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/result.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo::programs {

struct JunitFile {
  // A `<failure>` or an `<error>`.
  struct Failure {
    std::string name;  // of its case; empty outside of any
    std::string class_name;
    std::string type;
    std::string message;
    std::string body = {};
  };

  struct Case {
    std::string name;
    std::string class_name;
    Duration time{0};  // 0 if the file has no valid one
  };

  std::vector<Case> cases;  // that were not skipped
  std::vector<Failure> failures;
};

// The error is one line that says what is wrong, and how to fix it.
std::expected<JunitFile, std::string> parse_junit(std::string_view xml);

}  // namespace piccolo::programs
