#pragma once

// Reads the JUnit XML of a test runner.

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/result.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo::programs {

struct JunitFile {
  // A `<failure>` or an `<error>`, or a case that CTest could not start.
  struct Failure {
    std::string name;  // of its case; empty outside of any
    std::string class_name;
    std::string type;
    std::string message;
    std::string body = {};
    // What its case has printed. The failures of a case share it, and it is null outside of one.
    std::shared_ptr<const std::string> output = nullptr;
    bool is_of_ctest = false;  // then only `output` says what went wrong
    // If only the runner's output has this failure, the name that the file had in its place.
    std::string wrapper = {};
  };

  struct Case {
    std::string name;
    std::string class_name;
    Duration time{0};  // 0 if the file has no valid one
  };

  std::vector<Case> cases;  // that were not skipped
  std::vector<Failure> failures;
  std::string timestamp = {};  // of its first suite, as the file has it
};

// Whether the text is XML whose root is a test suite. It can be just the beginning of a file.
bool begins_as_junit(std::string_view text);

// Whether the text is XML whose root is no test suite, such as the summary of Maven's Failsafe.
bool is_other_xml(std::string_view xml);

// The error is one line that says what is wrong, and how to fix it.
std::expected<JunitFile, std::string> parse_junit(std::string_view xml);

}  // namespace piccolo::programs
