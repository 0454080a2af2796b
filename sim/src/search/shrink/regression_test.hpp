#pragma once

// The result of shrinking as a source file with one test.

#include <string>
#include <string_view>
#include <vector>

#include "piccolo/sim/detail/shrink.hpp"
#include "run/frameworks/test_framework.hpp"

namespace piccolo::sim {

struct TestForm {
  RunningTest::Framework framework = RunningTest::Framework::catch2;
  // For `check_repro`, if the world is in a test. If empty, the test calls the user's `worlds()`.
  std::vector<std::string> arguments = {};
};

std::string regression_test(const ShrinkResult& result, std::string_view world,
                            std::string_view program, const TestForm& form);

}  // namespace piccolo::sim
