#pragma once

// Chooses a few lines of a JUnit file that show where and how one case has failed. What a runner
// prints last is usually about other cases.

#include <string>
#include <vector>

#include "junit_file.hpp"

namespace piccolo::programs {

// The last lines of the case's own output, and then the place of the failure in the test's code.
// The lines are safe to print.
std::vector<std::string> excerpt_of(const JunitFile::Failure& failure);

}  // namespace piccolo::programs
