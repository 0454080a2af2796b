#pragma once

// Finds the message of each failed test case. Runners put it in different places, beside source
// code, stacks and logs, which mention timeouts and statuses of their own.

#include "junit_file.hpp"

namespace piccolo::programs {

struct FailedCase {
  std::string name;     // empty if it stands for the whole command
  std::string message;  // one line
  std::string class_name = {};
};

std::vector<FailedCase> failed_cases(const JunitFile& file);

// What the repetitions of a message have in common: all but its numbers and ids. A status of HTTP
// stays.
std::string message_pattern(std::string_view message);

}  // namespace piccolo::programs
