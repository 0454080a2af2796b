#pragma once

// JUnit XML for CI systems, with the elements testsuite, testcase, failure and system-out. They
// follow a test by its name, so names must not depend on the result.

#include <string>
#include <vector>

#include "piccolo/core/time.hpp"

namespace piccolo::sim {

struct JunitCase {
  enum class Outcome : unsigned char { passed, failed, skipped };
  std::string name;
  Outcome outcome = Outcome::passed;
  std::string message = {};  // short; only if it has not passed
  std::string type = {};     // this and the text only if it has failed
  std::string text = {};
};

struct JunitSuite {
  std::string name;
  std::vector<JunitCase> cases;  // the first has taken all the time
  Duration time{0};
  std::string output = {};
};

std::string junit_xml(const JunitSuite& suite);

// For `--junit`. Both throw UsageError if they cannot write.
void check_junit_path(const std::string& path);
void write_junit(const std::string& path, const JunitSuite& suite);

}  // namespace piccolo::sim
